package io.dunlin.classfiles;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Reads class files. Closing a {@code URLClassLoader} would close the jars of modules that are built in parallel. */
final class ClassPath implements Closeable {
    private final List<Path> directories = new ArrayList<>();
    private final List<ZipFile> jars = new ArrayList<>();

    ClassPath(String entries) throws IOException {
        for (String entry : entries.split(File.pathSeparator, -1)) {
            if (Files.isRegularFile(Path.of(entry)) && entry.endsWith(".jar")) {
                jars.add(new ZipFile(entry));
            } else {
                directories.add(Path.of(entry));
            }
        }
    }

    /** Returns the class file with the given internal name. */
    Optional<byte[]> find(String type) {
        String file = type + ".class";
        try {
            for (Path directory : directories) {
                if (Files.exists(directory.resolve(file))) {
                    return Optional.of(Files.readAllBytes(directory.resolve(file)));
                }
            }
            for (ZipFile jar : jars) {
                ZipEntry entry = jar.getEntry(file);
                if (entry != null) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        return Optional.of(in.readAllBytes());
                    }
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    @Override
    public void close() throws IOException {
        for (ZipFile jar : jars) {
            jar.close();
        }
    }
}
