package io.dunlin.compatibility;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** The class path of this build. Dunlin's modules are jars, or directories if the build stops before packaging. */
public final class ClassPath {
    private static final String OURS = "io/dunlin/";
    private static final String MODULE = "module-info.class";

    private ClassPath() {}

    /** Returns Dunlin's modules. */
    public static List<Path> modules() {
        return entries()
                .filter(entry -> contains(entry, OURS) && contains(entry, MODULE))
                .toList();
    }

    /** Returns the third-party jars. */
    public static List<Path> libraries() {
        return entries().filter(entry -> !contains(entry, OURS)).toList();
    }

    /** Returns all entries, including the command line. */
    public static List<Path> all() {
        return entries().toList();
    }

    private static Stream<Path> entries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(Files::exists);
    }

    private static boolean contains(Path entry, String name) {
        if (Files.isDirectory(entry)) {
            return Files.exists(entry.resolve(name));
        }
        try (var jar = new JarFile(entry.toFile())) {
            return jar.stream().anyMatch(each -> each.getName().startsWith(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
