package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Backup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** A snapshot of a swarm's state, including the key of its certificate authority. */
public final class SwarmBackup {
    private final Backup content;

    SwarmBackup(Backup content) {
        this.content = content;
    }

    public static SwarmBackup read(Path file) throws IOException {
        return new SwarmBackup(Backup.read(file));
    }

    /**
     * Writes the backup to a new file that only its owner can read. If writing fails, the partial file is deleted.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    public void write(Path file) throws IOException {
        var rest = ByteBuffer.wrap(content.toBytes());
        var own = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try (var out = FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), own)) {
            try {
                while (rest.hasRemaining()) {
                    out.write(rest);
                }
                out.force(true);
            } catch (IOException e) {
                // The disk may be full. Delete the partial backup, which could be mistaken for a complete one.
                Files.delete(file);
                throw e;
            }
        }
    }

    Backup content() {
        return content;
    }
}
