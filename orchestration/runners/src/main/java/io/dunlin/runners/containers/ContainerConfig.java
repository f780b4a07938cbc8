package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.TaskLabels;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.Ulimit;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Translates a task's specification into the Engine API's request to create a container. {@link ContainerMounts} and
 * {@link Wiring} add the mounts and the networks.
 */
final class ContainerConfig {
    private static final double NANO = 1e9;
    private static final String JSON_FILE = "json-file";

    private ContainerConfig() {}

    /**
     * Returns the request for one run of a task.
     *
     * @throws IOException if the engine would ignore an option, or cannot be asked for its settings
     */
    static ObjectNode of(TaskOrder task, int run, TaskEngine engine) throws IOException {
        TaskSpec spec = task.spec();
        ObjectNode container = TaskEngine.object().put("Image", spec.command().getFirst());
        spec.command().stream()
                .skip(1)
                .forEach(word -> container.withArrayProperty("Cmd").add(word));
        // A single empty word clears the image's entrypoint.
        spec.get(TaskOption.ENTRYPOINT)
                .map(words -> words.isEmpty() ? List.of("") : words)
                .ifPresent(words -> words.forEach(container.putArray("Entrypoint")::add));
        spec.environment().forEach(container.putArray("Env")::add);
        spec.directory().ifPresent(directory -> container.put("WorkingDir", directory));
        spec.user().ifPresent(user -> container.put("User", user));
        spec.stopSignal().ifPresent(signal -> container.put("StopSignal", "SIG" + signal));
        spec.get(TaskOption.HOSTNAME).ifPresent(name -> container.put("Hostname", name));
        container.put("Tty", spec.isSet(TaskOption.TTY)).put("OpenStdin", spec.isSet(TaskOption.OPEN_STDIN));
        // The node runs the health check itself.
        container.putObject("Healthcheck").putArray("Test").add("NONE");
        addLabels(task, run, container.putObject("Labels"));
        ObjectNode host = container.putObject("HostConfig");
        addLimits(spec, host);
        addLogging(spec, logDriver(spec, engine), engine.isPodman(), host.putObject("LogConfig"));
        if (spec.isSet(TaskOption.INIT)) {
            host.put("Init", true);
        }
        spec.all(TaskOption.HOST)
                .forEach(entry -> host.withArrayProperty("ExtraHosts").add(entry.getKey() + ":" + entry.getValue()));
        return container;
    }

    private static void addLabels(TaskOrder task, int run, ObjectNode labels) throws IOException {
        labels.put(TaskLabels.TASK, task.id())
                .put(TaskLabels.RUN, Integer.toString(run))
                .put(TaskLabels.IMAGE, "") // ContainerLaunch sets it when the image is available.
                .put("dunlin.service", task.service())
                // Log collectors and dashboards group containers by these labels. The engine gives them no meaning.
                .put("com.docker.swarm.node.id", task.nodeId())
                .put("com.docker.swarm.service.id", task.serviceId())
                .put("com.docker.swarm.service.name", task.service())
                .put("com.docker.swarm.task", "")
                .put("com.docker.swarm.task.id", task.id())
                .put("com.docker.swarm.task.name", task.name());
        for (Map.Entry<String, String> label : task.spec().all(TaskOption.CONTAINER_LABEL)) {
            if (labels.has(label.getKey())) {
                throw new IOException("the container label " + label.getKey()
                        + " is set by the node: remove it with \"service update --container-label-rm\"");
            }
            labels.put(label.getKey(), label.getValue());
        }
    }

    private static void addLimits(TaskSpec spec, ObjectNode host) {
        spec.cpus().ifPresent(cpus -> host.put("NanoCpus", Math.round(cpus * NANO)));
        spec.memory().ifPresent(memory -> host.put("Memory", memory));
        spec.get(TaskOption.LIMIT_PIDS).filter(pids -> pids > 0).ifPresent(pids -> host.put("PidsLimit", pids));
        spec.get(TaskOption.OOM_SCORE_ADJ).ifPresent(score -> host.put("OomScoreAdj", score));
        spec.all(TaskOption.GROUP)
                .forEach(group -> host.withArrayProperty("GroupAdd").add(group));
        if (spec.isSet(TaskOption.NO_NEW_PRIVILEGES)) {
            host.withArrayProperty("SecurityOpt").add("no-new-privileges");
        }
        host.put("ReadonlyRootfs", spec.isSet(TaskOption.READ_ONLY));
        List<String> added = spec.all(TaskOption.CAP_ADD);
        added.forEach(capability -> host.withArrayProperty("CapAdd").add(capability));
        // Docker keeps a capability that is both added and dropped, whereas Podman rejects the request.
        spec.all(TaskOption.CAP_DROP).stream()
                .filter(capability -> !added.contains(capability))
                .forEach(capability -> host.withArrayProperty("CapDrop").add(capability));
        for (Ulimit limit : spec.all(TaskOption.ULIMIT)) {
            host.withArrayProperty("Ulimits")
                    .addObject()
                    .put("Name", limit.name())
                    .put("Soft", limit.soft())
                    .put("Hard", limit.hard());
        }
        spec.all(TaskOption.SYSCTL)
                .forEach(entry -> host.withObjectProperty("Sysctls").put(entry.getKey(), entry.getValue()));
    }

    /** Options without a driver are those of {@code json-file}, and the engine's default driver might reject them. */
    private static String logDriver(TaskSpec spec, TaskEngine engine) throws IOException {
        Optional<String> named = spec.get(TaskOption.LOG_DRIVER);
        if (named.isPresent()) {
            return named.get();
        }
        return spec.all(TaskOption.LOG_OPT).isEmpty()
                ? engine.defaultLogDriver().orElse(JSON_FILE)
                : JSON_FILE;
    }

    /** Docker adds the {@code log-opts} of its own configuration if the driver is its default one. */
    private static void addLogging(TaskSpec spec, String driver, boolean isPodman, ObjectNode logging)
            throws IOException {
        ObjectNode options = logging.put("Type", driver).putObject("Config");
        boolean isFile = driver.equals(JSON_FILE) || driver.equals("k8s-file");
        if (isFile) {
            options.put("max-size", "10m");
            if (!isPodman) {
                options.put("max-file", "2");
            }
        }
        for (Map.Entry<String, String> option : spec.all(TaskOption.LOG_OPT)) {
            String key = option.getKey();
            // Docker rejects an unknown option, but Podman accepts and ignores it.
            if (isPodman && !(isFile ? key.equals("max-size") : driver.equals("journald") && key.equals("tag"))) {
                throw new IOException("Podman does not support the log option " + key + " with the driver " + driver
                        + ": it supports max-size for json-file, and tag for journald");
            }
            options.put(key, option.getValue());
        }
    }
}
