package io.dunlin.interop.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * A local Maven repository in which the current build is installed. Every group but {@code io.dunlin} is a symbolic link
 * into the user's repository. Downloads are thus shared, but the user's Dunlin artifacts are neither read nor changed.
 * Maven has a feature for this, {@code maven.repo.local.tail}, only from version 3.9.
 */
public final class PrivateRepository {
    private static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();

    private final Path directory;
    private final String version = Objects.requireNonNull(System.getProperty("dunlin.version"), "dunlin.version");

    /** Creates or refreshes the repository, and installs the parent POM, the BOM and the given modules. */
    public PrivateRepository(Path directory, List<String> modules) throws IOException {
        this.directory = Files.createDirectories(directory.toAbsolutePath());
        // Surefire sets this property.
        Path shared =
                Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
        linkAllExcept("io", shared, this.directory);
        linkAllExcept("dunlin", shared.resolve("io"), Files.createDirectories(this.directory.resolve("io")));
        uninstall();
        Files.copy(PROJECT.resolve("pom.xml"), file("dunlin", "pom"));
        Files.copy(PROJECT.resolve("packaging/bom/pom.xml"), file("bom", "pom"));
        for (String module : modules) {
            install(module);
        }
    }

    /** Returns the arguments that make Maven use this repository and the version that is installed in it. */
    public List<String> mavenArguments() {
        // The last one differs from run to run, so that MavenProject does not reuse an earlier build.
        return List.of("-Dmaven.repo.local=" + directory, "-Ddunlin.version=" + version, "-Drun=" + UUID.randomUUID());
    }

    /** Returns the installed jar of a module. */
    Path jar(String module) {
        return directory.resolve("io/dunlin/%s/%s/%s-%s.jar".formatted(module, version, module, version));
    }

    /** Replaces the links in a directory. A group that the user's repository lacked is a real directory, and is kept. */
    private static void linkAllExcept(String excluded, Path from, Path to) throws IOException {
        for (Path entry : list(to)) {
            if (Files.isSymbolicLink(entry)) {
                Files.delete(entry);
            }
        }
        for (Path group : list(from)) {
            Path link = to.resolve(group.getFileName());
            if (!group.endsWith(excluded) && Files.notExists(link)) {
                Files.createSymbolicLink(link, group);
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private void uninstall() throws IOException {
        try (Stream<Path> files = Files.walk(Files.createDirectories(directory.resolve("io/dunlin")))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Installs what this build has put on the test's class path, which cannot be left over from an earlier build. */
    private void install(String module) throws IOException {
        Path built = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath().normalize())
                .filter(entry -> entry.resolve("..").normalize().endsWith(Path.of(module, "target")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("module " + module + " is not in this build: add -am"));
        Files.copy(built.resolve("../../pom.xml").normalize(), file(module, "pom"));
        if (Files.isDirectory(built)) { // `mvn test` packages nothing
            String[] arguments = {"--create", "--file", jar(module).toString(), "-C", built.toString(), "."};
            assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, arguments))
                    .isZero();
        } else {
            Files.copy(built, jar(module));
        }
    }

    private Path file(String artifact, String extension) throws IOException {
        return Files.createDirectories(jar(artifact).getParent()).resolve(artifact + "-" + version + "." + extension);
    }
}
