package io.dunlin.cluster.raft;

import io.dunlin.common.host.PrivateFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores a manager's files in a dedicated directory. The files have owner-only permissions, because they include
 * private keys. After {@link #close()}, every write fails.
 */
public final class DiskFiles implements ManagerFiles, AutoCloseable {
    /** The size up to which a file is compared with its replacement. */
    private static final int SMALL_BYTES = 256 << 10;

    private final Path directory;
    private final Map<String, FileChannel> open = new HashMap<>(); // guarded by this
    private boolean isClosed; // guarded by this

    /**
     * Opens a manager's data directory.
     *
     * @param directory the directory, which is created with owner-only permissions if it does not exist
     */
    public DiskFiles(Path directory) throws IOException {
        this.directory = directory;
        PrivateFiles.createDirectories(directory);
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        try {
            return Optional.of(Files.readAllBytes(directory.resolve(name)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        try (var file = new RandomAccessFile(directory.resolve(name).toFile(), "r")) {
            byte[] range = new byte[length];
            file.seek(offset);
            file.readFully(range);
            return range;
        }
    }

    @Override
    public long size(String name) throws IOException {
        try {
            return Files.size(directory.resolve(name));
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    /**
     * Replaces a file atomically. The write is skipped if a small file already has this content, so that a restart
     * needs no free disk space.
     */
    @Override
    public synchronized void replace(String name, byte[] content) throws IOException {
        requireOpen();
        if (hasContent(name, content)) {
            // Sync the directory anyway: an earlier call may have renamed the file and then failed before syncing.
            PrivateFiles.syncDirectory(directory);
        } else {
            replace(name, List.of(content).iterator());
        }
    }

    private boolean hasContent(String name, byte[] content) {
        try {
            return content.length <= SMALL_BYTES
                    && size(name) == content.length
                    && Arrays.equals(read(name).orElse(null), content);
        } catch (IOException e) {
            return false; // Treat an unreadable file as different, so that it is rewritten and thereby repaired.
        }
    }

    @Override
    public synchronized void replace(String name, Iterator<byte[]> parts) throws IOException {
        requireOpen();
        close(name);
        PrivateFiles.replace(directory.resolve(name), parts);
    }

    @Override
    public synchronized void append(String name, byte[] bytes) throws IOException {
        FileChannel file = channel(name);
        PrivateFiles.write(file.position(file.size()), bytes);
    }

    @Override
    public synchronized void overwrite(String name, byte[] content) throws IOException {
        PrivateFiles.write(channel(name).position(0), content);
    }

    @Override
    public synchronized void truncate(String name, long size) throws IOException {
        requireOpen();
        close(name); // Close the cached channel, because the file may have been replaced since it was opened.
        if (Files.exists(directory.resolve(name))) {
            channel(name).truncate(size).force(true);
        }
    }

    private FileChannel channel(String name) throws IOException {
        requireOpen();
        FileChannel file = open.get(name);
        if (file == null) {
            boolean isNew = !Files.exists(directory.resolve(name));
            file = PrivateFiles.open(directory.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            open.put(name, file);
            if (isNew) {
                PrivateFiles.syncDirectory(directory);
            }
        }
        return file;
    }

    @Override
    public synchronized void remove(String name) throws IOException {
        requireOpen();
        close(name);
        if (Files.deleteIfExists(directory.resolve(name))) {
            PrivateFiles.syncDirectory(directory);
        }
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException(directory + " is closed");
        }
    }

    @Override
    public synchronized void force(String name) throws IOException {
        FileChannel file = open.get(name);
        if (file != null) {
            file.force(false);
        }
    }

    private void close(String name) throws IOException {
        FileChannel file = open.remove(name);
        if (file != null) {
            file.close();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        for (String name : List.copyOf(open.keySet())) {
            close(name);
        }
    }
}
