package io.dunlin.classfiles;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;

/** Fails the build if a class file in a directory uses something that a Java release lacks. */
public final class GateTask {
    private Path directory = Path.of("");
    private String classPath = "";
    private int source;
    private int release;

    public void setDirectory(File directory) {
        this.directory = directory.toPath();
    }

    /** Sets where supertypes are found. It must include the directory. */
    public void setClassPath(String classPath) {
        this.classPath = classPath;
    }

    /** Sets the release that the classes were compiled for. */
    public void setSource(int source) {
        this.source = source;
    }

    public void setRelease(int release) {
        this.release = release;
    }

    public void execute() throws IOException {
        if (release >= source) {
            return;
        }
        try (var classes = new ClassPath(classPath)) {
            var gate = new Gate(source, release, classes::find);
            var findings = new ArrayList<Gate.Finding>();
            for (Path file : LowerTask.classFilesIn(directory)) {
                findings.addAll(gate.check(Files.readAllBytes(file)));
            }
            gate.reject(findings, "Use only what both Java " + release + " and " + source + " have (docs/adr/0066).");
        }
    }
}
