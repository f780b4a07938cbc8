package io.dunlin.interop.lab;

import io.dunlin.cli.Main;
import io.dunlin.testkit.OrdinaryUser;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A host of a {@link Lab}: a loopback address or a network namespace, with a directory for its processes. */
public final class Host {
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

    private final Lab lab;
    private final String name;
    private final String address;
    private final List<String> prefix;
    private final boolean namespace;
    private final Path directory;

    Host(Lab lab, String name, String address, List<String> prefix, boolean namespace) {
        this.lab = lab;
        this.name = name;
        this.address = address;
        this.prefix = prefix;
        this.namespace = namespace;
        try {
            directory = Files.createDirectory(lab.directory().resolve(name));
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            if (namespace) {
                Files.setAttribute(directory, "unix:uid", OrdinaryUser.ID);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String name() {
        return name;
    }

    /** Returns the underlay address. */
    public String address() {
        return address;
    }

    /** Returns the working directory, {@code HOME} and {@code XDG_RUNTIME_DIR} of this host's processes. */
    public Path directory() {
        return directory;
    }

    /** Writes a file that this host's user owns and that others cannot read, as a file with a key must be. */
    public Path write(String fileName, String content) {
        try {
            Path file = Files.writeString(directory.resolve(fileName), content);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            return Files.setOwner(file, Files.getOwner(directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the agent's option for the key that all hosts share, and gives this host its copy. */
    public String keyOption() {
        return "key-file=" + write("shared.key", KEY);
    }

    /** Prepares a JVM that has only the test classes on its class path, and thus neither Dunlin nor JUnit. */
    public Jvm java(Class<?> main, String... arguments) {
        try {
            Path classes = Path.of(
                    main.getProtectionDomain().getCodeSource().getLocation().toURI());
            return java(List.of(classes), main.getName(), arguments);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Prepares a JVM with the given class path, such as that of a {@link MavenProject}. */
    public Jvm java(List<Path> classPath, String main, String... arguments) {
        return new Jvm(lab, this, classPath, main, List.of(arguments));
    }

    /** Prepares an {@code overlay-node} command. A node with TUN workloads needs {@link Jvm#asRoot}. */
    public Jvm overlayNode(String... arguments) {
        return javaWithDunlin(Main.class, arguments).label("overlay-node " + String.join(" ", arguments));
    }

    /** Prepares a JVM that has the class path of the tests, and thus all of Dunlin. */
    public Jvm javaWithDunlin(Class<?> main, String... arguments) {
        List<Path> classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath())
                .filter(Files::exists)
                .toList();
        return java(classPath, main.getName(), arguments).options("--enable-native-access=ALL-UNNAMED");
    }

    boolean isNamespace() {
        return namespace;
    }

    /** Returns a process on this host. Options for the agent in the test's own environment are not passed on. */
    ProcessBuilder process(List<String> command, boolean ordinaryUser) {
        var all = new ArrayList<>(prefix);
        if (ordinaryUser) {
            all.addAll(OrdinaryUser.prefix());
        }
        all.addAll(command);
        var process = new ProcessBuilder(all).directory(directory.toFile());
        process.environment().keySet().removeIf(key -> key.startsWith("DUNLIN_") || key.equals("JAVA_TOOL_OPTIONS"));
        process.environment().put("HOME", directory.toString());
        process.environment().put("XDG_RUNTIME_DIR", directory.toString());
        return process;
    }
}
