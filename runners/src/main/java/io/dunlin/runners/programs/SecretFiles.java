package io.dunlin.runners.programs;

import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Stores one task's secrets as files on a tmpfs, under a directory that only root can access. The files are exposed to
 * the task through a bind mount.
 *
 * @param task the task ID
 */
public record SecretFiles(String task) {
    private static final Path ROOT = Path.of("/run/dunlin-secrets");
    private static final String IN_MEMORY = "tmpfs";

    Path directory() {
        return ROOT.resolve(task);
    }

    /**
     * Returns the host path of a secret's file. The file name is the secret's target path with each slash replaced by a
     * percent sign. This is unambiguous, because a target path cannot contain percent signs.
     */
    public Path file(TaskSecret secret) {
        return directory().resolve(secret.target().replace('/', '%'));
    }

    /** Writes the task's secret files, if it has secrets. */
    public void write(TaskOrder order) throws IOException {
        List<TaskSecret> secrets = order.spec().secrets();
        if (secrets.isEmpty()) {
            return;
        }
        remove();
        Files.createDirectories(directory());
        Files.setPosixFilePermissions(ROOT, PosixFilePermissions.fromString("rwx------"));
        // Mount a tmpfs only if /run is not already a tmpfs. A new mount is best avoided: if the node runs in a systemd
        // sandbox, its mounts are invisible to the container engine.
        if (!Files.getFileStore(ROOT).type().equals(IN_MEMORY)) {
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

    /** Removes the secret files, if there are any. */
    public void remove() throws IOException {
        if (!Files.isDirectory(directory())) {
            return;
        }
        if (!Files.getAttribute(directory(), "unix:dev").equals(Files.getAttribute(ROOT, "unix:dev"))) {
            HostCommand.run("umount", "--lazy", directory().toString());
        }
        new TaskFiles(directory()).remove();
    }
}
