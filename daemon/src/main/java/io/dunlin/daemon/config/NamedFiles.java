package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the files that a node's file names. A relative path begins at the directory of the node's file, so that the node finds the same files
 * wherever it is started.
 *
 * <p>The first release looked in the working directory. Files that lie there are still found, and a note says where they belong.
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
        // A file that comes through a pipe, as in --config <(make-config), has no directory of its own.
        boolean isPiped = file.startsWith("/dev") || file.startsWith("/proc");
        return new NamedFiles(nodeFile, directory == null || isPiped ? working : directory, working);
    }

    /** Returns the place of a file that the node makes at each start. */
    Path made(String path) {
        return beside.resolve(path);
    }

    /** Returns the place of a file that somebody else has made. */
    Path given(String path) {
        Path today = beside.resolve(path);
        Path before = working.resolve(path);
        return Files.exists(today) || !Files.exists(before) ? today : noted(path, before, today);
    }

    /** The same for one with a key. A note says so if it belongs to somebody who should not have it. */
    Path secret(String path) {
        Path file = given(path);
        SecretFile.warning(file).ifPresent(notes::add);
        return file;
    }

    /** Returns the place of a file that the node keeps its state in. Where there are two, the one that was written last has it. */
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
            throw new BadInput("cannot look for " + path + ": " + OneLine.reason(e), e);
        }
    }

    private Path noted(String path, Path before, Path today) {
        notes.add(nodeFile + ": \"" + path + "\" is " + before + ", in the working directory. Move it to " + today
                + ": relative paths begin at the node's file");
        return before;
    }

    /** Returns a line for each file that was found in the working directory, or is somebody else's. */
    List<String> notes() {
        return List.copyOf(notes);
    }
}
