package io.dunlin.runners.programs;

import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * The secrets of one task as files of its host: in memory, below a directory that root alone may enter. The task sees them by a bind mount.
 *
 * @param task its id
 */
public record SecretFiles(String task) {
    private static final Path ALL = Path.of("/run/dunlin-secrets");
    private static final String IN_MEMORY = "tmpfs";

    Path directory() {
        return ALL.resolve(task);
    }

    /** Returns the host's file of a secret. No target has a percent sign of its own. */
    public Path file(TaskSecret secret) {
        return directory().resolve(secret.target().replace('/', '%'));
    }

    /** Writes the files of a task, if it has secrets. */
    public void write(TaskOrder order) throws IOException {
        List<TaskSecret> secrets = order.spec().secrets();
        if (secrets.isEmpty()) {
            return;
        }
        remove();
        Files.createDirectories(directory());
        Files.setPosixFilePermissions(ALL, PosixFilePermissions.fromString("rwx------"));
        // Only where /run is on a disk: a container engine would not see the mounts of a node that systemd confines.
        if (!Files.getFileStore(ALL).type().equals(IN_MEMORY)) {
            HostCommand.run(
                    "mount",
                    "-t",
                    IN_MEMORY,
                    "-o",
                    "nosuid,nodev",
                    "dunlin-secrets",
                    directory().toString());
        }
        Files.setPosixFilePermissions(directory(), PosixFilePermissions.fromString("rwxr-xr-x"));
        for (TaskSecret secret : secrets) {
            Path file = Files.write(file(secret), order.secret(secret.source()));
            Files.setAttribute(file, "unix:mode", secret.mode());
            Files.setAttribute(file, "unix:uid", secret.uid());
            Files.setAttribute(file, "unix:gid", secret.gid());
        }
    }

    /** Removes the files, if there are any. */
    public void remove() throws IOException {
        if (!Files.isDirectory(directory())) {
            return;
        }
        if (!Files.getAttribute(directory(), "unix:dev").equals(Files.getAttribute(ALL, "unix:dev"))) {
            HostCommand.run("umount", "--lazy", directory().toString());
        }
        new TaskFiles(directory()).remove();
    }
}
