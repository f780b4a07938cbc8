package io.dunlin.node.local;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;

import io.dunlin.common.host.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;

/**
 * An owner-only file that is replaced atomically: after an interrupted write, it holds either the old or the new
 * content.
 */
public final class PrivateFile {
    private final Path file;
    private final int maxLength;

    /**
     * Creates a handle for the file without accessing it.
     *
     * @param file the path, in an existing directory that only the node's user can write to
     * @param maxLength the maximum file size, in bytes
     */
    public PrivateFile(Path file, int maxLength) {
        this.maxLength = maxLength;
        this.file = file.toAbsolutePath();
    }

    /**
     * Reads the whole file.
     *
     * @return the content, or empty if the file does not exist
     * @throws IOException if the file is too large, or its permissions would have let others modify it
     */
    public Optional<byte[]> read() throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes = Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
        } catch (NoSuchFileException e) {
            if (Files.notExists(file.resolveSibling("."))) {
                throw new IOException("directory " + file.getParent() + " does not exist: create it", e);
            }
            return Optional.empty();
        }
        if (!attributes.isRegularFile()) {
            throw new IOException("not a regular file");
        }
        Optional<String> mode = PrivateFiles.excessiveMode(file);
        if (mode.isPresent()) {
            throw new IOException("mode " + mode.get()
                    + ", expected rw-------: other users may have changed it (if they have not, run chmod 600)");
        }
        try (var in = Files.newInputStream(file, READ, NOFOLLOW_LINKS)) {
            byte[] content = in.readNBytes(maxLength + 1);
            if (content.length > maxLength) {
                throw new IOException("larger than the maximum of " + maxLength + " bytes");
            }
            return Optional.of(content);
        }
    }

    /** Replaces the file. When this method returns, the new content survives a crash. */
    public void write(byte[] content) throws IOException {
        try {
            PrivateFiles.replace(file, List.of(content).iterator());
        } catch (IOException e) { // add the file name, which messages such as "No space left on device" do not include
            throw new IOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }
}
