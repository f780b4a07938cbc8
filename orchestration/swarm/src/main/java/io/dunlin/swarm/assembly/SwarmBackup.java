package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Backup;
import io.dunlin.common.host.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;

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
        PrivateFiles.create(file, content.toBytes());
    }

    Backup content() {
        return content;
    }
}
