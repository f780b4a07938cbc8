package io.dunlin.classfiles;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** The inputs of these tests are their own nested classes, which are compiled for Java 25 and not lowered. */
final class Fixtures {
    private Fixtures() {}

    /** Copies a class file to its package's folder below the directory, and returns the copy. */
    static Path copy(Class<?> type, Path directory, String suffix) throws IOException {
        String name = type.getName().replace('.', '/');
        Path file = directory.resolve(name + suffix);
        Files.createDirectories(file.getParent());
        try (InputStream in = Objects.requireNonNull(type.getResourceAsStream("/" + name + ".class"))) {
            Files.copy(in, file);
        }
        return file;
    }
}
