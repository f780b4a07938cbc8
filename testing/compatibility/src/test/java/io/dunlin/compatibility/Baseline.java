package io.dunlin.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/** The files in {@code baseline}, which list what the {@link UserDocs} of the newest release promise. */
public enum Baseline {
    /** The Java types and members. */
    API("api.txt"),

    /** The artifacts in the bill of materials. */
    ARTIFACTS("artifacts.txt"),

    /** The commands, flags, keys, options, requests and output fields. */
    TYPED("typed.txt");

    private final String file;

    Baseline(String file) {
        this.file = file;
    }

    public List<String> lines() throws IOException {
        return Files.readAllLines(path());
    }

    /** Returns whether {@code add-release} has deleted the file, so that a test must write it for the new release. */
    public boolean isMissing() {
        return !Files.exists(path());
    }

    public void write(Collection<String> lines) throws IOException {
        Files.write(path(), lines);
    }

    private Path path() {
        return Path.of("baseline", file);
    }
}
