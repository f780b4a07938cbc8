package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.TaskLabels;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.runners.programs.SecretFiles;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Adds a task's mounts, secrets and configs to the {@code HostConfig} of a container.
 *
 * <p>Docker takes every mount in the {@code Mounts} field. Podman ignores or misreads the options in that field, so its
 * volumes are created beforehand, and its mounts use the older fields {@code Binds} and {@code Tmpfs}.
 *
 * @param run the number of the task's run
 */
record ContainerMounts(TaskEngine engine, TaskOrder task, int run) {
    /**
     * Adds a read-only bind mount of a host file. Unlike a {@code Binds} entry, such a mount fails if the container
     * engine cannot see the file.
     */
    static void addFile(ObjectNode host, Path file, String target) {
        var _ = add(host, TaskMount.bind(file.toString(), target).readOnly());
    }

    private static ObjectNode add(ObjectNode host, TaskMount mount) {
        return host.withArrayProperty("Mounts")
                .addObject()
                .put("Type", mount.type().text())
                .put("Source", mount.source())
                .put("Target", mount.target())
                .put("ReadOnly", mount.isReadOnly());
    }

    /** Adds the mounts of the task's specification, in which sources may have been replaced. */
    void addTo(ObjectNode host, TaskSpec spec) throws IOException {
        var files = new SecretFiles(task.id());
        spec.secrets().forEach(secret -> addFile(host, files.file(secret), secret.path()));
        spec.all(TaskOption.CONFIG).forEach(config -> addFile(host, files.file(config), config.containerPath()));
        spec.mounts().forEach(host.putArray("Binds")::add);
        List<TaskMount> mounts = spec.all(TaskOption.MOUNT);
        for (int i = 0; i < mounts.size(); i++) {
            if (engine.isPodman()) {
                addForPodman(host, mounts.get(i), i);
            } else {
                addOptions(add(host, mounts.get(i)), mounts.get(i));
            }
        }
    }

    private static void addOptions(ObjectNode entry, TaskMount mount) {
        switch (mount.type()) {
            case BIND ->
                mount.propagation()
                        .ifPresent(mode -> entry.putObject("BindOptions").put("Propagation", mode));
            case VOLUME -> {
                ObjectNode options = entry.putObject("VolumeOptions").put("NoCopy", mount.isNoCopy());
                mount.labels().forEach(options.putObject("Labels")::put);
                ObjectNode driver = options.putObject("DriverConfig")
                        .put("Name", mount.driver().orElse(""));
                mount.driverOptions().forEach(driver.putObject("Options")::put);
            }
            case TMPFS -> {
                ObjectNode options = entry.putObject("TmpfsOptions").put("SizeBytes", mount.tmpfsBytes());
                mount.tmpfsMode().ifPresent(mode -> options.put("Mode", mode));
            }
        }
    }

    private void addForPodman(ObjectNode host, TaskMount mount, int index) throws IOException {
        if ((mount.source() + mount.target()).matches(".*[:,\"].*")) {
            throw new IOException("cannot mount " + mount.target()
                    + ": Podman does not support colons, commas or quotes in the source and target");
        }
        var options = new ArrayList<>(List.of(mount.isReadOnly() ? "ro" : "rw"));
        switch (mount.type()) {
            case BIND -> {
                if (!Files.exists(Path.of(mount.source()))) { // Podman would create a directory.
                    throw new IOException("cannot mount " + mount.source() + ": the path does not exist on this host");
                }
                mount.propagation().ifPresent(options::add);
                addBind(host, mount.source(), mount, options);
            }
            case VOLUME -> {
                if (mount.isNoCopy()) {
                    options.add("nocopy");
                }
                addBind(host, createVolume(mount, index), mount, options);
            }
            case TMPFS -> {
                options.addAll(List.of("noexec", "notmpcopyup")); // These are Docker's defaults.
                if (mount.tmpfsBytes() > 0) {
                    options.add("size=" + mount.tmpfsBytes());
                }
                mount.tmpfsMode().ifPresent(mode -> options.add("mode=" + Integer.toOctalString(mode)));
                host.withObjectProperty("Tmpfs").put(mount.target(), String.join(",", options));
            }
        }
    }

    private static void addBind(ObjectNode host, String source, TaskMount mount, List<String> options) {
        host.withArrayProperty("Binds").add(source + ":" + mount.target() + ":" + String.join(",", options));
    }

    /** Returns the volume's name. An anonymous volume gets the labels by which it is removed with its container. */
    private String createVolume(TaskMount mount, int index) throws IOException {
        if (!mount.source().isEmpty()) {
            engine.createVolume(mount.source(), mount, Map.of());
            return mount.source();
        }
        String name = TaskEngine.volumePrefix(task.id(), run) + index;
        engine.createVolume(name, mount, Map.of(TaskLabels.TASK, task.id(), TaskLabels.RUN, Integer.toString(run)));
        return name;
    }
}
