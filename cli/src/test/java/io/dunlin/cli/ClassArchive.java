package io.dunlin.cli;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dunlin.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A class data sharing archive (JEP 310) for the child JVMs of the tests, which otherwise spend most of their CPU time
 * on loading classes. It is created once for each set of jars, and shared by the test JVMs.
 */
final class ClassArchive {
    private static final Path DIRECTORY = Path.of("target/class-archive").toAbsolutePath();

    /** The classes that an installed node loads at startup. The list does not cover the swarm. */
    private static final Path RECORDED = Path.of("../packaging/classes.list");

    private static final Pattern ALSO_ARCHIVED = Pattern.compile(
            "(io/dunlin|io/microraft|picocli|javax/net|java/security|sun/security/(ssl|ec|x509|provider|util))/.*\\.class");

    private static final List<String> OPTIONS = create();

    private ClassArchive() {}

    /** Returns the JVM options that select the archive and this JVM's class path. */
    static List<String> options() {
        return OPTIONS;
    }

    private static List<String> create() {
        List<String> entries = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        List<String> jars =
                entries.stream().filter(entry -> entry.endsWith(".jar")).toList();
        // Only jars can be archived, and they must be the start of the class path.
        List<String> classPath =
                Stream.concat(jars.stream(), entries.stream()).distinct().toList();
        try {
            return List.of(
                    "-XX:SharedArchiveFile=" + archiveOf(jars),
                    "-Xlog:cds*=off,aot*=off", // A JVM that cannot use the archive must not say so in its output.
                    "-cp",
                    String.join(File.pathSeparator, classPath));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path archiveOf(List<String> jars) throws IOException {
        var identity = new StringBuilder(Runtime.version().toString());
        jars.forEach(jar -> identity.append(jar).append(new File(jar).lastModified()));
        Path archive = DIRECTORY.resolve(Integer.toHexString(identity.toString().hashCode()) + ".jsa");
        Files.createDirectories(DIRECTORY);
        try (var lockFile = FileChannel.open(DIRECTORY.resolve("lock"), CREATE, WRITE);
                var _ = lockFile.lock()) {
            if (!Files.exists(archive)) {
                deleteArchives();
                dump(jars, archive);
            }
        }
        return archive;
    }

    private static void deleteArchives() throws IOException {
        try (var outdated = Files.newDirectoryStream(DIRECTORY, "*.jsa")) {
            for (Path archive : outdated) {
                Files.delete(archive);
            }
        }
    }

    private static void dump(List<String> jars, Path archive) throws IOException {
        Path list = Files.write(DIRECTORY.resolve("classes.list"), classNames(jars));
        Path unfinished = DIRECTORY.resolve("unfinished.jsa");
        Program.run(
                        Duration.ofMinutes(3),
                        List.of(
                                OwnProgram.JAVA,
                                "--enable-native-access=ALL-UNNAMED", // Must be the same as at run time.
                                "-Xshare:dump",
                                "-Xlog:disable",
                                "-Xlog:all=error",
                                "-XX:SharedClassListFile=" + list,
                                "-XX:SharedArchiveFile=" + unfinished,
                                "-cp",
                                String.join(File.pathSeparator, jars)))
                .orFail();
        Files.move(unfinished, archive);
    }

    private static List<String> classNames(List<String> jars) throws IOException {
        var files = new ArrayList<String>();
        for (String jar : jars) {
            try (var zip = new ZipFile(jar)) {
                zip.stream().map(ZipEntry::getName).forEach(files::add);
            }
        }
        Path base = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base");
        try (Stream<Path> paths = Files.walk(base)) {
            paths.forEach(path -> files.add(base.relativize(path).toString()));
        }
        var names = new ArrayList<>(Files.readAllLines(RECORDED));
        files.stream()
                .filter(ALSO_ARCHIVED.asMatchPredicate())
                .forEach(file -> names.add(file.substring(0, file.lastIndexOf('.'))));
        return names;
    }
}
