package io.dunlin.node.state.addresses;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.node.local.PrivateFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** Keeps a {@link Journal} in a {@link PrivateFile}. */
final class StateFile implements Journal.Disk {
    private final Path path;
    private final PrivateFile file;

    StateFile(Path path) {
        this.path = path.toAbsolutePath();
        this.file = new PrivateFile(path, Journal.MAX_LENGTH);
    }

    @Override
    public Optional<byte[]> read() throws IOException {
        return file.read();
    }

    @Override
    public void replace(byte[] content) throws IOException {
        file.write(content);
    }

    @Override
    public boolean append(long offset, byte[] bytes) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (channel.size() < offset) {
                return false;
            }
            PrivateFiles.write(channel.truncate(offset).position(offset), bytes);
            channel.force(false);
            return true;
        } catch (NoSuchFileException _) {
            return false;
        } catch (IOException e) {
            throw new IOException("cannot write " + path + ": " + e.getMessage(), e);
        }
    }
}
