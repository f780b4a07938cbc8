package io.dunlin.ipsec.rotation.internal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dunlin.common.host.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/** The local file system. */
final class RealDisk implements Disk {
    @Override
    public void create(Path file, byte[] content) throws IOException {
        Files.deleteIfExists(file); // Delete any file left over from an interrupted write.
        try (var channel = PrivateFiles.open(file, CREATE_NEW, WRITE)) {
            PrivateFiles.write(channel, content);
            // Add the file path, because OS error messages such as "No space left on device" do not include it.
        } catch (IOException e) {
            throw new IOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void sync(Path file) throws IOException {
        try (var channel = FileChannel.open(file, WRITE)) {
            channel.force(true);
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, ATOMIC_MOVE);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        PrivateFiles.syncDirectory(directory);
    }

    @Override
    public Optional<byte[]> read(Path file, int maxBytes) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes = Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        if (!attributes.isRegularFile()) {
            throw new KeyRingException("not a regular file");
        }
        Optional<String> mode = PrivateFiles.excessiveMode(file);
        if (mode.isPresent()) {
            throw new KeyRingException(
                    "mode " + mode.get()
                            + ", expected rw-------: other users may have read the keys. Delete the file so that the cluster generates new keys");
        }
        try (var in = Files.newInputStream(file, READ, NOFOLLOW_LINKS)) {
            byte[] content = in.readNBytes(maxBytes + 1);
            if (content.length > maxBytes) {
                throw new KeyRingException("longer than the maximum key ring size of " + maxBytes + " bytes");
            }
            return Optional.of(content);
        }
    }
}
