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
     * Writes the complete backup, or leaves no file.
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
            } catch (IOException e) { // For example a full disk. A partial backup could be mistaken for a complete one.
                Files.delete(file);
                throw e;
            }
        }
    }
}
