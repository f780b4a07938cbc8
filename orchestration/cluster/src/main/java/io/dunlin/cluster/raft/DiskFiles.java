package io.dunlin.cluster.raft;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stores a manager's files in a dedicated directory. The files have owner-only permissions, because they include
 * private keys. After {@link #close()}, every write fails.
 */
public final class DiskFiles implements ManagerFiles, AutoCloseable {
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /**
     * The maximum size of one write. The JDK copies each write into a direct buffer of the same size, which it then
     * caches for the thread.
     */
    private static final int SLICE_BYTES = 256 << 10;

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
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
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
            forceDirectory();
        } else {
            replace(name, List.of(content).iterator());
        }
    }

    private boolean hasContent(String name, byte[] content) {
        try {
            return content.length <= SLICE_BYTES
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
        Path next = directory.resolve(name + ".new");
        Files.deleteIfExists(next); // A crash may have left this file behind.
        try (var file =
                FileChannel.open(next, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER_ONLY)) {
            while (parts.hasNext()) {
                write(file, parts.next());
            }
            file.force(true);
        } catch (IOException e) {
            try {
                // Delete the partial file, which would otherwise use up the remaining disk space.
                Files.deleteIfExists(next);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        forceDirectory();
    }

    @Override
    public synchronized void append(String name, byte[] bytes) throws IOException {
        FileChannel file = channel(name);
        write(file.position(file.size()), bytes);
    }

    @Override
    public synchronized void overwrite(String name, byte[] content) throws IOException {
        write(channel(name).position(0), content);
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
            file = FileChannel.open(
                    directory.resolve(name), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), OWNER_ONLY);
            open.put(name, file);
            if (isNew) {
                forceDirectory();
            }
        }
        return file;
    }

    @Override
    public synchronized void remove(String name) throws IOException {
        requireOpen();
        close(name);
        if (Files.deleteIfExists(directory.resolve(name))) {
            forceDirectory();
        }
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException(directory + " is closed");
        }
    }

    private static void write(FileChannel file, byte[] bytes) throws IOException {
        int written = 0;
        while (written < bytes.length) {
            written += file.write(ByteBuffer.wrap(bytes, written, Math.min(SLICE_BYTES, bytes.length - written)));
        }
    }

    @Override
    public synchronized void force(String name) throws IOException {
        FileChannel file = open.get(name);
        if (file != null) {
            file.force(false);
        }
    }

    /** Calls fsync(2) on the directory, so that file creations, renames and deletions are durable. */
    private void forceDirectory() throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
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
