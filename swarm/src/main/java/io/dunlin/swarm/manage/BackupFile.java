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

/** Keeps a swarm's backup in a new file that is its owner's alone. */
public final class BackupFile {
    private BackupFile() {}

    /**
     * Writes it whole, or leaves no file.
     *
     * @throws java.nio.file.FileAlreadyExistsException if there is such a file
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
            } catch (IOException e) { // a full disk: half a backup would pass for a whole one
                Files.delete(file);
                throw e;
            }
        }
    }
}
