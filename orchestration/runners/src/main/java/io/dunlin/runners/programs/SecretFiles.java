package io.dunlin.runners.programs;

import io.dunlin.common.host.OwnFiles;
import io.dunlin.common.host.PrivateFiles;
import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Stores one task's secrets and configs as files on a tmpfs, under a directory that only root can access. The files are exposed to
 * the task through bind mounts.
 *
 * @param task the task ID
 */
public record SecretFiles(String task) {
    private static final Path ROOT = Path.of("/run/dunlin-secrets");
    private static final String IN_MEMORY = "tmpfs";

    Path secrets() {
        return ROOT.resolve(task);
    }

    Path configs() {
        return ROOT.resolve(task + ".configs");
    }

    /**
     * Returns the host path of a secret's file. The file name is the secret's target path with each slash replaced by a
     * percent sign. This is unambiguous, because a target path cannot contain percent signs.
     */
    public Path file(TaskSecret secret) {
        return secrets().resolve(secret.target().replace('/', '%'));
    }

    /** Returns the host path of a config's file, which is named like a secret's. */
    public Path file(TaskConfig config) {
        return configs().resolve(config.target().replace('/', '%'));
    }

    /** Writes the task's secret and config files, if it has any. */
    public void write(TaskOrder order) throws IOException {
        List<TaskSecret> secrets = order.spec().secrets();
        if (!secrets.isEmpty()) {
            create(secrets());
        }
        for (TaskSecret secret : secrets) {
            write(file(secret), order.secret(secret.source()), secret.mode(), secret.uid(), secret.gid());
        }
        List<TaskConfig> configs = order.spec().all(TaskOption.CONFIG);
        if (!configs.isEmpty()) {
            create(configs());
        }
        for (TaskConfig config : configs) {
            write(file(config), order.config(config.source()), config.mode(), config.uid(), config.gid());
        }
    }

    private static void create(Path directory) throws IOException {
        remove(directory);
        PrivateFiles.createReadableDirectories(directory);
        Files.setPosixFilePermissions(ROOT, PosixFilePermissions.fromString("rwx------"));
        // Mount a tmpfs only if /run is not already a tmpfs. A new mount is best avoided: if the node runs in a systemd
        // sandbox, its mounts are invisible to the container engine.
        if (!Files.getFileStore(ROOT).type().equals(IN_MEMORY)) {
            HostCommand.run("mount", "-t", IN_MEMORY, "-o", "nosuid,nodev", "dunlin-secrets", directory.toString());
        }
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static void write(Path file, byte[] content, int mode, int uid, int gid) throws IOException {
        Files.write(file, content);
        Files.setAttribute(file, "unix:mode", mode);
        Files.setAttribute(file, "unix:uid", uid);
        Files.setAttribute(file, "unix:gid", gid);
    }

    /** Removes the secret and config files, if there are any. */
    public void remove() throws IOException {
        remove(secrets());
        remove(configs());
    }

    private static void remove(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        if (!Files.getAttribute(directory, "unix:dev").equals(Files.getAttribute(ROOT, "unix:dev"))) {
            HostCommand.run("umount", "--lazy", directory.toString());
        }
        new OwnFiles(directory, _ -> true).delete(); // A service chooses the names.
    }
}
