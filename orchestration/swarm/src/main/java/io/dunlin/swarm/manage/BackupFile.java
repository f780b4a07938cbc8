package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.Backup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Writes a swarm's backup to a new file that only its owner can read. */
public final class BackupFile {
    private BackupFile() {}

    /**
     * Writes the backup to a new file. If writing fails, the partial file is deleted.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    public static void write(Backup backup, Path file) throws IOException {
        var rest = ByteBuffer.wrap(backup.toBytes());
        var own = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try (var out = FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), own)) {
            try {
                while (rest.hasRemaining()) {
                    out.write(rest);
                }
                out.force(true);
                // The disk may be full. Delete the partial backup, which could be mistaken for a complete one.
            } catch (IOException e) {
                Files.delete(file);
                throw e;
            }
        }
    }
}
