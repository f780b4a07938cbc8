package io.dunlin.runners.programs;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.Ulimit;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The ways in which a program's view of the host differs from the node's, apart from its network.
 *
 * @param mounts the read-only bind mounts in the task's mount namespace
 * @param hostname the host name of the task's UTS namespace, or empty if the task shares the host's
 * @param hasDefaultUser whether the task names no user, and so shares the {@link DefaultUser} with other services
 */
record ProgramSandbox(List<Mount> mounts, Optional<String> hostname, List<Ulimit> ulimits, boolean hasDefaultUser) {
    private static final PrintableLog LOG = PrintableLog.of(ProgramSandbox.class);

    static final ProgramSandbox NONE = new ProgramSandbox(List.of(), Optional.empty(), List.of(), false);

    /** HOST_NAME_MAX of Linux. */
    private static final int MAX_HOSTNAME_LENGTH = 64;

    /** A bind mount of a file or directory. */
    record Mount(Path source, String target) {}

    /** Describes a task's sandbox. The sources of its mounts are written by {@link SecretFiles} and {@link NameFiles}. */
    static ProgramSandbox of(String task, TaskSpec spec, TaskFiles files) {
        var mounts = new ArrayList<>(new NameFiles(spec, files).mounts());
        if (!spec.secrets().isEmpty()) {
            mounts.add(new Mount(new SecretFiles(task).secrets(), TaskSecret.DIRECTORY));
        }
        if (!spec.all(TaskOption.CONFIG).isEmpty()) {
            mounts.add(new Mount(new SecretFiles(task).configs(), TaskConfig.PROGRAM_DIRECTORY));
        }
        return new ProgramSandbox(
                mounts,
                spec.get(TaskOption.HOSTNAME),
                spec.all(TaskOption.ULIMIT),
                spec.user().isEmpty());
    }

    /** Throws if the specification has an option that a program cannot have, so that none is silently ignored. */
    static void check(TaskSpec spec) throws IOException {
        for (TaskConfig config : spec.all(TaskOption.CONFIG)) {
            if (config.target().contains("/")) {
                throw new IOException("config " + config.source() + " has the target " + config.target()
                        + ": expected a file name, because a program's configs are in " + TaskConfig.PROGRAM_DIRECTORY);
            }
        }
        for (Map.Entry<String, String> sysctl : spec.all(TaskOption.SYSCTL)) {
            if (!sysctl.getKey().startsWith("net.")) {
                throw new IOException("sysctl " + sysctl.getKey()
                        + " would change the whole host: a program can set only parameters that start with \"net.\"");
            }
        }
        String hostname = spec.get(TaskOption.HOSTNAME).orElse("");
        if (!hostname.matches("[\\w.-]{0," + MAX_HOSTNAME_LENGTH + "}")) {
            throw new IOException("invalid host name \"" + hostname + "\": expected at most " + MAX_HOSTNAME_LENGTH
                    + " letters, digits, dots and hyphens");
        }
    }

    /** Sets the task's kernel parameters in its network namespace. */
    static void setSysctls(TaskSpec spec, String namespace) throws IOException {
        for (Map.Entry<String, String> sysctl : spec.all(TaskOption.SYSCTL)) {
            try {
                setSysctl(namespace, sysctl.getKey(), sysctl.getValue());
            } catch (IOException e) {
                throw new IOException(
                        "cannot set sysctl " + sysctl.getKey() + " to " + sysctl.getValue()
                                + ": expected a parameter that this kernel has for each network namespace, and a valid value",
                        e);
            }
        }
    }

    /** Lets an unprivileged user bind low ports and send pings in a network namespace, as Docker does. */
    static void permitNetworking(HostUser user, String namespace) throws InterruptedIOException {
        try {
            setSysctl(namespace, "net.ipv4.ip_unprivileged_port_start", "0"); // It also covers IPv6.
            setSysctl(namespace, "net.ipv4.ping_group_range", user.group() + " " + user.group());
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn(
                    "cannot let user {} bind ports below 1024 and send pings in {}: {}",
                    user.id(),
                    namespace,
                    e.getMessage());
        }
    }

    private static void setSysctl(String namespace, String name, String value) throws IOException {
        String file = "/proc/sys/" + name.replace('.', '/');
        String script = "printf '%s\\n' \"$2\" > \"$1\"";
        HostCommand.run("ip", "netns", "exec", namespace, "sh", "-c", script, "sh", file, value);
    }

    /** Returns the prlimit(1) command prefix that sets the resource limits, or an empty list if there are none. */
    List<String> ulimitPrefix() throws IOException {
        if (ulimits.isEmpty()) {
            return List.of();
        }
        var prefix = new ArrayList<>(List.of(HostCommand.require("prlimit")));
        for (Ulimit limit : ulimits) {
            prefix.add("--" + limit.name() + "=" + format(limit.soft()) + ":" + format(limit.hard()));
        }
        prefix.add("--");
        return List.copyOf(prefix);
    }

    /** Throws if the host refuses the resource limits. The launch would report that only as an exit code. */
    void checkUlimits() throws IOException {
        if (!ulimits.isEmpty()) {
            var command = new ArrayList<>(ulimitPrefix());
            command.add(HostCommand.require("true"));
            try {
                HostCommand.run(command.toArray(String[]::new));
            } catch (IOException e) {
                throw new IOException("cannot set the ulimits on this host: " + e.getMessage(), e);
            }
        }
    }

    private static String format(long limit) {
        return limit == Ulimit.UNLIMITED ? "unlimited" : Long.toString(limit);
    }
}
