package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Resolves the paths in a configuration file. Relative paths are resolved against the directory of that file, so they
 * do not depend on where the node is started.
 *
 * <p>Version 0.1.0 resolved them against the working directory. Files there are still found, with a warning that says
 * where to move them.
 */
final class NamedFiles {
    private final String nodeFile;
    private final Path beside;
    private final Path working;
    private final List<String> notes = new ArrayList<>();

    NamedFiles(String nodeFile, Path beside, Path working) {
        this.nodeFile = nodeFile;
        this.beside = beside;
        this.working = working;
    }

    static NamedFiles of(String nodeFile) {
        Path working = Path.of("").toAbsolutePath();
        Path file = working.resolve(nodeFile).normalize();
        Path directory = file.getParent();
        // A piped file, as in --config <(make-config), has no directory to resolve against.
        boolean isPiped = file.startsWith("/dev") || file.startsWith("/proc");
        return new NamedFiles(nodeFile, directory == null || isPiped ? working : directory, working);
    }

    /** Resolves the path of a file that the node creates at every start. */
    Path made(String path) {
        return beside.resolve(path);
    }

    /** Resolves the path of an existing file that the user provides. */
    Path given(String path) {
        Path today = beside.resolve(path);
        Path before = working.resolve(path);
        return Files.exists(today) || !Files.exists(before) ? today : noted(path, before, today);
    }

    /** Resolves the path of a key file, and records a warning if an unexpected user owns it. */
    Path secret(String path) {
        Path file = given(path);
        SecretFile.warning(file).ifPresent(notes::add);
        return file;
    }

    /**
     * Resolves the path of a state file. If the file exists in both directories, the more recently modified one is
     * used.
     */
    Path kept(String path) {
        Path today = beside.resolve(path);
        Path before = working.resolve(path);
        try {
            boolean isBefore = !today.equals(before)
                    && Files.exists(before)
                    && (!Files.exists(today)
                            || Files.getLastModifiedTime(before).compareTo(Files.getLastModifiedTime(today)) > 0);
            return isBefore ? noted(path, before, today) : today;
        } catch (IOException e) {
            throw new BadInput("cannot access " + path + ": " + OneLine.reason(e), e);
        }
    }

    private Path noted(String path, Path before, Path today) {
        notes.add(nodeFile + ": \"" + path + "\" resolved to " + before + ", in the working directory. Move it to "
                + today + ": relative paths are resolved against the directory of the configuration file");
        return before;
    }

    /** Returns a warning for each file that was found in the working directory or is owned by an unexpected user. */
    List<String> notes() {
        return List.copyOf(notes);
    }
}
