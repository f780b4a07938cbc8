package io.dunlin.common.host;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The files that a node has created in a directory, which may also hold a user's.
 *
 * @param isOwnName accepts the names that the node uses in this directory
 */
public record OwnFiles(Path directory, Predicate<String> isOwnName) {
    public boolean exist() throws IOException {
        return !list(true).isEmpty();
    }

    /** Returns the entries of the directory that are not the node's, in alphabetical order. */
    public List<Path> others() throws IOException {
        return list(false);
    }

    /** Deletes the node's files, and the directory if nothing else is in it. A link to the directory stays. */
    public void delete() throws IOException {
        for (Path file : list(true)) {
            deleteUnlessFilled(file);
        }
        if (Files.isDirectory(directory, NOFOLLOW_LINKS)) {
            deleteUnlessFilled(directory);
        }
    }

    private List<Path> list(boolean areOwn) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> isOwnName.test(String.valueOf(file.getFileName())) == areOwn)
                    .sorted()
                    .toList();
        }
    }

    private static void deleteUnlessFilled(Path path) throws IOException {
        try {
            Files.deleteIfExists(path);
        } catch (DirectoryNotEmptyException e) {
            // What is in it belongs to a user.
        }
    }
}
