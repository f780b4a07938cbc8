package io.dunlin.swarm;

import io.dunlin.swarm.spec.Commands;
import io.dunlin.swarm.spec.Durations;
import io.dunlin.swarm.spec.Values;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An option of a {@link TaskSpec}, named as in {@code docker service create}.
 * <pre>{@code
 * TaskSpec.image("postgres:17")
 *         .set(TaskOption.MOUNT, TaskMount.volume("data", "/var/lib/postgresql/data"))
 *         .set(TaskOption.HEALTH_CMD, List.of("pg_isready"))
 *         .set(TaskOption.RESTART_DELAY, Duration.ofSeconds(5))
 * }</pre>
 *
 * <p>Each constant is the only declaration of its option. The stored form, the control request and the command-line
 * flags are all derived from it.
 * Immutable.
 *
 * @param <T> the type of one value
 */
public final class TaskOption<T> {
    // Health checks

    /** The command that checks a task's health. A task is healthy if it exits with code 0. */
    public static final TaskOption<List<String>> HEALTH_CMD =
            of("health-cmd", "COMMAND", "Command that checks the task's health", Commands::script, Commands::format);

    /** The time between health checks. Zero selects the default. */
    public static final TaskOption<Duration> HEALTH_INTERVAL =
            interval("health-interval", "Time between health checks (default 30s)");

    /** The time after which a health check fails. Zero selects the default. */
    public static final TaskOption<Duration> HEALTH_TIMEOUT =
            interval("health-timeout", "Time after which a health check fails (default 30s)");

    /** The number of consecutive failed checks that make a task unhealthy. Zero selects the default. */
    public static final TaskOption<Integer> HEALTH_RETRIES =
            count("health-retries", "Consecutive failures that make a task unhealthy (default 3)");

    /** The time after a start during which failed checks are not counted. */
    public static final TaskOption<Duration> HEALTH_START_PERIOD =
            interval("health-start-period", "Time after the start during which failed checks do not count");

    /** The time between health checks during the start period. Zero selects the default. */
    public static final TaskOption<Duration> HEALTH_START_INTERVAL =
            interval("health-start-interval", "Time between checks during the start period (default 5s)");

    /** Disables the health command, including the image's {@code HEALTHCHECK}. */
    public static final TaskOption<Boolean> NO_HEALTHCHECK =
            flag("no-healthcheck", "Disable the health command, including the image's own");

    /**
     * Reports the task as running even if it listens on none of its service's ports, as Docker does. It still receives
     * connections only on the ports on which it listens.
     */
    public static final TaskOption<Boolean> NO_PORT_WAIT =
            flag("no-port-wait", "Count a task as running even if it listens on none of its ports");

    // Restarts

    /** A fixed delay before each restart, which replaces the exponential backoff. */
    public static final TaskOption<Duration> RESTART_DELAY =
            duration("restart-delay", "Delay before a restart (default: a backoff from 0.5s to 30s)");

    /** The maximum number of restarts. Zero means unlimited. */
    public static final TaskOption<Integer> RESTART_MAX_ATTEMPTS =
            count("restart-max-attempts", "Maximum number of restarts (default: unlimited)");

    /** The period in which restarts count towards {@link #RESTART_MAX_ATTEMPTS}. Zero means unlimited. */
    public static final TaskOption<Duration> RESTART_WINDOW =
            duration("restart-window", "Period in which restarts are counted (default: unlimited)");

    // Networking

    /** The task's networks, keyed by name. The first is the service's own network, which carries its published ports. */
    public static final TaskOption<NetworkAttachment> NETWORK = text(
                    "network",
                    "NETWORK",
                    "Attach the tasks to a network: NAME, or name=NAME,alias=ALIAS",
                    NetworkAttachment::parse)
            .keyedBy(network -> network.name().toLowerCase(Locale.ROOT), name -> name.toLowerCase(Locale.ROOT));

    /**
     * Isolates the task in the ingress network. There, it neither reaches nor resolves other tasks or virtual IPs, and
     * only the routing mesh reaches it. Its other networks and its outbound traffic are not affected.
     */
    public static final TaskOption<Boolean> ISOLATED =
            flag("isolated", "Allow only published ports and outbound traffic in the ingress network");

    /** The task's host name. */
    public static final TaskOption<String> HOSTNAME =
            text("hostname", "NAME", "Host name of each task", Values::hostNameTemplate);

    /** Entries for {@code /etc/hosts}, each a name and an address. They are removed by name, or by name and address. */
    public static final TaskOption<Map.Entry<String, String>> HOST = of(
                    "host",
                    "NAME:ADDRESS",
                    "Add an entry to /etc/hosts",
                    Values::host,
                    host -> host.getKey() + ":" + host.getValue())
            .removedBy(Map.Entry::getKey);

    /** The name servers for names outside the overlay. */
    public static final TaskOption<String> DNS = text(
                    "dns", "ADDRESS", "Name server for external names", Values::address)
            .distinct()
            .imagesOnly();

    /** The DNS search domains. */
    public static final TaskOption<String> DNS_SEARCH =
            text("dns-search", "DOMAIN", "DNS search domain", Values::hostName).distinct();

    /** The resolver options, such as {@code ndots:2}, keyed by name. */
    public static final TaskOption<String> DNS_OPTION = text(
                    "dns-option", "OPTION", "Resolver option, such as ndots:2", Values::word)
            .keyedBy(option -> option.split(":", 2)[0], name -> name);

    // Files

    /** The container's volumes, tmpfs mounts and bind mounts, keyed by target. */
    public static final TaskOption<TaskMount> MOUNT = text(
                    "mount",
                    "MOUNT",
                    "Mount a volume, a tmpfs or a host directory: type=volume,source=NAME,target=PATH",
                    TaskMount::parse)
            .keyedBy(TaskMount::target, target -> target)
            .imagesOnly();

    /** The configs that the task sees as files, keyed by target. They can also be removed by the config's name. */
    public static final TaskOption<TaskConfig> CONFIG = text(
                    "config",
                    "CONFIG",
                    "Provide a config as a file: NAME, or source=NAME,target=PATH",
                    TaskConfig::parse)
            .keyedBy(TaskConfig::target, target -> target)
            .removedBy(TaskConfig::source);

    /** Makes the container's root file system read-only. */
    public static final TaskOption<Boolean> READ_ONLY =
            flag("read-only", "Make the container's root file system read-only").imagesOnly();

    /**
     * Gives the task the node's Engine API socket in place of a bind mount of {@code /var/run/docker.sock} or
     * {@code /run/docker.sock}. Has no effect without such a mount.
     */
    public static final TaskOption<Boolean> ENGINE_API = flag(
                    "engine-api", "Replace a mount of /var/run/docker.sock with the node's Engine API socket")
            .imagesOnly();

    // The process

    /** Replaces the image's entrypoint. An empty list clears it. */
    public static final TaskOption<List<String>> ENTRYPOINT = of(
                    "entrypoint", "COMMAND", "Replace the image's entrypoint", Commands::words, Commands::format)
            .imagesOnly();

    /** Runs the engine's init process in the container, which forwards signals and reaps child processes. */
    public static final TaskOption<Boolean> INIT = flag(
                    "init", "Run an init process that forwards signals and reaps children")
            .imagesOnly();

    /** The supplementary groups of the container's user, each a name or a number. */
    public static final TaskOption<String> GROUP = text("group", "GROUP", "Add a supplementary group", Values::word)
            .distinct()
            .imagesOnly();

    /** Allocates a pseudo-terminal, which merges the task's standard error into its standard output. */
    public static final TaskOption<Boolean> TTY =
            flag("tty", "Allocate a pseudo-terminal").imagesOnly();

    /** Keeps the container's standard input open. */
    public static final TaskOption<Boolean> OPEN_STDIN =
            flag("open-stdin", "Keep standard input open").imagesOnly();

    /** The maximum number of processes and threads in the container. Zero means unlimited. */
    public static final TaskOption<Integer> LIMIT_PIDS = count(
                    "limit-pids", "Maximum number of processes and threads (default: unlimited)")
            .imagesOnly();

    /** The adjustment of the container's score for the kernel's OOM killer, from -1000 to 1000. */
    public static final TaskOption<Integer> OOM_SCORE_ADJ = text(
                    "oom-score-adj", "NUMBER", "Adjust the OOM killer's score, from -1000 to 1000", Values::oomScore)
            .imagesOnly();

    /** Prevents the container's processes from gaining privileges, for example through a setuid program. */
    public static final TaskOption<Boolean> NO_NEW_PRIVILEGES = flag(
                    "no-new-privileges", "Prevent processes from gaining privileges")
            .imagesOnly();

    /** The Linux capabilities to add, in upper case and without the prefix {@code CAP_}, or {@code ALL}. */
    public static final TaskOption<String> CAP_ADD = text(
                    "cap-add", "CAPABILITY", "Add a Linux capability", Values::capability)
            .distinct()
            .imagesOnly();

    /** The Linux capabilities to drop, in the same form as {@link #CAP_ADD}. */
    public static final TaskOption<String> CAP_DROP = text(
                    "cap-drop", "CAPABILITY", "Drop a Linux capability", Values::capability)
            .distinct()
            .imagesOnly();

    /** The resource limits, keyed by name. */
    public static final TaskOption<Ulimit> ULIMIT = text(
                    "ulimit", "NAME=SOFT[:HARD]", "Set a resource limit, such as nofile=65536", Ulimit::parse)
            .keyedBy(Ulimit::name, name -> name.toLowerCase(Locale.ROOT));

    /** The kernel parameters of the task's namespaces, keyed by name. A program can set only those in {@code net}. */
    public static final TaskOption<Map.Entry<String, String>> SYSCTL =
            pairs("sysctl", "Set a kernel parameter in the task's namespaces", Values::sysctl);

    /** Expands placeholders such as <code>{{.Task.Slot}}</code> in variables, the host name and mount sources. */
    public static final TaskOption<Boolean> TEMPLATES = flag(
            "templates",
            "Expand placeholders such as {{.Task.Slot}} in variables, the host name and mounts (default: on with the first one)");

    // The container engine

    /** The container's labels, keyed by name. */
    public static final TaskOption<Map.Entry<String, String>> CONTAINER_LABEL = pairs(
                    "container-label", "Set a label on each container", Values::pair)
            .imagesOnly();

    /** The engine's log driver. */
    public static final TaskOption<String> LOG_DRIVER = text(
                    "log-driver", "DRIVER", "Log driver of the container engine", Values::word)
            .imagesOnly();

    /** The log driver's options, keyed by name. */
    public static final TaskOption<Map.Entry<String, String>> LOG_OPT =
            pairs("log-opt", "Set an option of the log driver", Values::pair).imagesOnly();

    private static final List<TaskOption<?>> ALL = List.of(
            HEALTH_CMD,
            HEALTH_INTERVAL,
            HEALTH_TIMEOUT,
            HEALTH_RETRIES,
            HEALTH_START_PERIOD,
            HEALTH_START_INTERVAL,
            NO_HEALTHCHECK,
            NO_PORT_WAIT,
            RESTART_DELAY,
            RESTART_MAX_ATTEMPTS,
            RESTART_WINDOW,
            NETWORK,
            ISOLATED,
            HOSTNAME,
            HOST,
            DNS,
            DNS_SEARCH,
            DNS_OPTION,
            MOUNT,
            CONFIG,
            READ_ONLY,
            ENGINE_API,
            ENTRYPOINT,
            INIT,
            GROUP,
            TTY,
            OPEN_STDIN,
            LIMIT_PIDS,
            OOM_SCORE_ADJ,
            NO_NEW_PRIVILEGES,
            CAP_ADD,
            CAP_DROP,
            ULIMIT,
            SYSCTL,
            TEMPLATES,
            CONTAINER_LABEL,
            LOG_DRIVER,
            LOG_OPT);

    private final String name;
    private final String syntax;
    private final String description;
    private final Function<String, T> parser;
    private final Function<T, String> formatter;
    private final @Nullable Keys<T> keys;
    private final boolean isForImagesOnly;

    /**
     * How the values of a repeatable option are told apart.
     *
     * @param key returns a value's key; a new value replaces the one with the same key
     * @param isNamed tests whether a name that a user typed refers to a value
     */
    private record Keys<T>(Function<T, String> key, BiPredicate<T, String> isNamed) {}

    private TaskOption(
            String name,
            String syntax,
            String description,
            Function<String, T> parser,
            Function<T, String> formatter,
            @Nullable Keys<T> keys,
            boolean isForImagesOnly) {
        this.name = name;
        this.syntax = syntax;
        this.description = description;
        this.parser = parser;
        this.formatter = formatter;
        this.keys = keys;
        this.isForImagesOnly = isForImagesOnly;
    }

    /** Returns all options. */
    public static List<TaskOption<?>> all() {
        return ALL;
    }

    /** Returns the option with the given {@link #name()}. */
    public static Optional<TaskOption<?>> named(String name) {
        return ALL.stream().filter(option -> option.name.equals(name)).findFirst();
    }

    /** Returns the option's name, such as {@code health-cmd}. */
    public String name() {
        return name;
    }

    /** Returns a placeholder for the value in help texts, such as {@code DURATION}; empty for a boolean option. */
    public String syntax() {
        return syntax;
    }

    /** Returns a one-line description for help texts, without a final period. */
    public String description() {
        return description;
    }

    /** Returns whether a specification can have several values of this option. */
    public boolean isRepeatable() {
        return keys != null;
    }

    /** Returns whether tasks of the given kind can have this option. A custom runner decides for itself. */
    public boolean appliesTo(String kind) {
        return !(isForImagesOnly && kind.equals(TaskSpec.PROGRAM));
    }

    /**
     * Parses one value, as it is written on the command line.
     *
     * @throws IllegalArgumentException if the text is invalid; the message names the option
     */
    public T parse(String text) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid " + name + ": " + e.getMessage(), e);
        }
    }

    /** Formats one value so that {@link #parse} reads it back. */
    public String format(T value) {
        return formatter.apply(value);
    }

    @Override
    public String toString() {
        return name;
    }

    /** Returns whether a new value replaces an existing one. */
    boolean replaces(T added, T existing) {
        return keys == null || keys.key().apply(added).equals(keys.key().apply(existing));
    }

    /** Returns whether the text refers to the value: by its key, or as another value with the same key. */
    boolean isNamed(T value, String text) {
        if (keys != null && keys.isNamed().test(value, text.strip())) {
            return true;
        }
        try {
            return replaces(parser.apply(text), value);
        } catch (IllegalArgumentException _) {
            return false; // The text is a key, but not this value's.
        }
    }

    // ------------------------------------------------------------------ declarations

    private static <T> TaskOption<T> of(
            String name, String syntax, String description, Function<String, T> parser, Function<T, String> formatter) {
        return new TaskOption<>(name, syntax, description, parser, formatter, null, false);
    }

    private static <T> TaskOption<T> text(String name, String syntax, String description, Function<String, T> parser) {
        return of(name, syntax, description, parser, String::valueOf);
    }

    private static TaskOption<Boolean> flag(String name, String description) {
        return text(name, "", description, Values::flag);
    }

    private static TaskOption<Integer> count(String name, String description) {
        return text(name, "NUMBER", description, Values::count);
    }

    private static TaskOption<Duration> duration(String name, String description) {
        return of(name, "DURATION", description, Durations::parse, Durations::format);
    }

    private static TaskOption<Duration> interval(String name, String description) {
        return of(name, "DURATION", description, Values::interval, Durations::format);
    }

    private static TaskOption<Map.Entry<String, String>> pairs(
            String name, String description, Function<String, Map.Entry<String, String>> parser) {
        return of(name, "KEY=VALUE", description, parser, pair -> pair.getKey() + "=" + pair.getValue())
                .keyedBy(Map.Entry::getKey, key -> key);
    }

    private TaskOption<T> imagesOnly() {
        return new TaskOption<>(name, syntax, description, parser, formatter, keys, true);
    }

    private TaskOption<T> distinct() {
        return keyedBy(formatter, key -> key);
    }

    private TaskOption<T> keyedBy(Function<T, String> key, UnaryOperator<String> normalize) {
        return with(new Keys<>(key, (value, text) -> key.apply(value).equals(normalize.apply(text))));
    }

    private TaskOption<T> removedBy(Function<T, String> otherKey) {
        Function<T, String> key = keys == null ? formatter : keys.key();
        return with(new Keys<>(
                key,
                (value, text) ->
                        key.apply(value).equals(text) || otherKey.apply(value).equals(text)));
    }

    private TaskOption<T> with(Keys<T> others) {
        return new TaskOption<>(name, syntax, description, parser, formatter, others, isForImagesOnly);
    }
}
