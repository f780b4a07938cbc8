package io.dunlin.classfiles;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

/** Lowers the class files in a directory in place. Files that are old enough already are not touched. */
public final class LowerTask {
    private Path directory = Path.of("");
    private int release;

    public void setDirectory(File directory) {
        this.directory = directory.toPath();
    }

    /** Selects a single class file instead of a directory. */
    public void setFile(File file) {
        setDirectory(file);
    }

    public void setRelease(int release) {
        this.release = release;
    }

    public void execute() throws IOException {
        for (Path file : classFilesIn(directory)) {
            byte[] classFile = Files.readAllBytes(file);
            if (Lowering.releaseOf(classFile) > release) {
                // The compiler plugin recompiles everything that depends on a file with a new time.
                FileTime compiled = Files.getLastModifiedTime(file);
                Files.write(file, Lowering.lower(classFile, release));
                Files.setLastModifiedTime(file, compiled);
            }
        }
    }

    static List<Path> classFilesIn(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".class"))
                    .sorted()
                    .toList();
        }
    }
}
