package io.dunlin.swarm;

import io.dunlin.common.text.Excerpt;
import io.dunlin.swarm.spec.OptionKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Specifies what each task of a service runs: a host program, a container image, or a workload for a custom
 * {@link TaskRunner}.
 * <pre>{@code
 * TaskSpec.program("/usr/bin/api", "--port", "8080").environment("LEVEL", "info").memory(256 << 20)
 * TaskSpec.image("nginx:1.27").mount("/srv/www:/usr/share/nginx/html:ro")
 * }</pre>
 *
 * <p>{@link TaskOption} declares further settings, such as health checks, volumes and networks.
 *
 * <p>Immutable; each setter returns a modified copy. This is a class rather than a record so that settings can be added
 * compatibly.
 */
public final class TaskSpec {
    /** The kind of task that runs a program installed on the host. */
    public static final String PROGRAM = "program";

    /** The kind of task that runs a container image. */
    public static final String IMAGE = "image";

    private static final String KIND = "kind";
    private static final String COMMAND = "command";
    private static final String ENVIRONMENT = "environment";
    private static final String DIRECTORY = "directory";
    private static final String USER = "user";
    private static final String ROUND = "round";
    private static final String MOUNTS = "mounts";
    private static final String SECRETS = "secrets";
    private static final String CPUS = "cpus";
    private static final String MEMORY = "memory";
    private static final String GRACE = "stopMillis";
    private static final String SIGNAL = "stopSignal";
    private static final String RESTART = "restart";
    private static final List<String> SIGNALS =
            List.of("HUP", "INT", "QUIT", "ABRT", "KILL", "USR1", "USR2", "ALRM", "TERM", "CONT", "WINCH");
    private static final Duration DEFAULT_GRACE = Duration.ofSeconds(10);

    /**
     * The maximum stop grace period. It is long enough for any practical use, and does not overflow when converted to
     * nanoseconds.
     */
    private static final Duration MAX_GRACE = Duration.ofDays(365);

    /** The serialized settings, keyed by setting name. */
    private final SortedMap<String, List<String>> values;

    /** The condition under which a task that has exited is restarted. */
    public enum Restart {
        /** Always restarts the task, with exponential backoff while it keeps failing. */
        ANY("any"),
        /** Restarts the task unless its exit code is 0. */
        ON_FAILURE("on-failure"),
        /** Never restarts the task. */
        NONE("none");

        private final String text;

        Restart(String text) {
            this.text = text;
        }

        /** Returns the name used on the command line, such as {@code on-failure}. */
        public String text() {
            return text;
        }

        /**
         * Parses a restart condition: {@code any}, {@code on-failure} or {@code none}.
         *
         * @throws IllegalArgumentException if the name is unknown
         */
        public static Restart parse(String text) {
            return Arrays.stream(values())
                    .filter(each -> each.text.equalsIgnoreCase(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("unknown restart condition \"" + Excerpt.of(text)
                            + "\": expected any, on-failure or none"));
        }
    }

    private TaskSpec(SortedMap<String, List<String>> values) {
        this.values = Collections.unmodifiableSortedMap(values);
    }

    /**
     * Returns a specification that runs a host program with the given arguments. Each task has its own network
     * namespace.
     */
    public static TaskSpec program(String... command) {
        return of(PROGRAM, command);
    }

    /**
     * Returns a specification that runs a container image. A non-empty command overrides the image's default command.
     * A tag is not resolved to a digest: to deploy what has been pushed under the same tag, use {@link #again}.
     */
    public static TaskSpec image(String image, String... command) {
        var all = new ArrayList<>(List.of(image));
        all.addAll(List.of(command));
        return of(IMAGE, all.toArray(String[]::new));
    }

    /**
     * Returns a specification for a custom {@link TaskRunner}.
     *
     * @param kind the runner's {@link TaskRunner#kind}
     * @param command the command, which the runner interprets; it must have at least one element
     */
    public static TaskSpec of(String kind, String... command) {
        if (kind.isBlank() || command.length == 0 || command[0].isBlank()) {
            throw new IllegalArgumentException(
                    kind.isBlank()
                            ? "the task kind must not be empty"
                            : "the " + kind + " is empty: specify what the tasks should run");
        }
        var values = new TreeMap<String, List<String>>();
        values.put(KIND, List.of(kind));
        values.put(COMMAND, List.of(command));
        return new TaskSpec(values);
    }

    private TaskSpec with(String name, List<String> value) {
        var all = new TreeMap<>(values);
        all.put(name, List.copyOf(value));
        return new TaskSpec(all);
    }

    private TaskSpec without(String name) {
        var all = new TreeMap<>(values);
        all.remove(name);
        return new TaskSpec(all);
    }

    private TaskSpec with(String name, String value) {
        return with(name, List.of(value));
    }

    private List<String> strings(String name) {
        return values.getOrDefault(name, List.of());
    }

    private Optional<String> one(String name) {
        return strings(name).stream().findFirst();
    }

    /** Replaces the command, and keeps the kind and all other settings. */
    public TaskSpec command(List<String> other) {
        return with(COMMAND, other);
    }

    /**
     * Forces an update. Returns a copy that has the same settings but is treated as a changed specification, so that
     * tasks are replaced and images are pulled again.
     */
    public TaskSpec again() {
        return with(ROUND, Integer.toString(round() + 1));
    }

    /** Sets an environment variable. */
    public TaskSpec environment(String name, String value) {
        if (name.isEmpty() || name.contains("=")) {
            // Omit everything after the equals sign from the message: it is probably the value, which may be a
            // password.
            throw new IllegalArgumentException("variable \"" + Excerpt.of(name.split("=", -1)[0])
                    + "\": its name must not be empty or contain \"=\"");
        }
        if (environment().contains(name + "=" + value)) {
            return this; // Moving the variable to the end would count as a change, and replace the tasks.
        }
        var all = new ArrayList<>(withoutVariable(name));
        all.add(name + "=" + value);
        return with(ENVIRONMENT, all);
    }

    /** Removes an environment variable. */
    public TaskSpec noEnvironment(String name) {
        List<String> others = withoutVariable(name);
        return others.equals(environment()) ? this : with(ENVIRONMENT, others);
    }

    private List<String> withoutVariable(String name) {
        return strings(ENVIRONMENT).stream()
                .filter(each -> !each.startsWith(name + "="))
                .toList();
    }

    /** Sets the working directory. */
    public TaskSpec directory(String path) {
        return with(DIRECTORY, path);
    }

    /**
     * Sets the user to run as, in the form {@code USER[:GROUP]}, resolved on the host or in the image. The default is
     * {@code nobody} for a program, and the image's user for a container.
     */
    public TaskSpec user(String name) {
        if (!name.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*(:[A-Za-z0-9_][A-Za-z0-9_.-]*)?")) {
            throw new IllegalArgumentException(
                    "invalid user \"" + Excerpt.of(name) + "\": expected USER[:GROUP], as names or numeric IDs");
        }
        return with(USER, name);
    }

    /**
     * Adds a bind mount of a host directory to the container. The engine creates the directory if it is missing, which
     * it does not for {@link TaskMount#bind}.
     *
     * @param mount {@code /on/the/host:/in/the/container}, followed by {@code :ro} for a read-only mount
     */
    public TaskSpec mount(String mount) {
        if (!mount.matches("/[^:]*:/[^:]*(:r[ow])?")) {
            throw new IllegalArgumentException("invalid mount \"" + Excerpt.of(mount)
                    + "\": expected /on/the/host:/in/the/container, optionally followed by :ro");
        }
        var all = new ArrayList<>(strings(MOUNTS));
        all.add(mount);
        return with(MOUNTS, all);
    }

    /** Removes the bind mount at the given path in the container. */
    public TaskSpec noMount(String inside) {
        return with(
                MOUNTS,
                strings(MOUNTS).stream()
                        .filter(mount -> !mount.split(":", -1)[1].equals(inside))
                        .toList());
    }

    /** Gives the task access to a secret, replacing any secret at the same path. */
    public TaskSpec secret(TaskSecret secret) {
        if (kind().equals(PROGRAM) && secret.target().startsWith("/")) {
            throw new IllegalArgumentException("secret " + secret.source() + ", target " + secret.target()
                    + ": a program's secrets are always in " + TaskSecret.DIRECTORY + ", so specify only a file name");
        }
        if (secrets().contains(secret)) {
            return this;
        }
        return secrets(Stream.concat(
                secrets().stream().filter(each -> !each.path().equals(secret.path())), Stream.of(secret)));
    }

    /** Removes the task's access to the named secret. */
    public TaskSpec noSecret(String name) {
        return secrets(secrets().stream().filter(each -> !each.source().equals(name)));
    }

    private TaskSpec secrets(Stream<TaskSecret> secrets) {
        List<String> texts = secrets.map(TaskSecret::toString).toList();
        return texts.isEmpty() ? without(SECRETS) : with(SECRETS, texts);
    }

    /** Sets the CPU limit, as a number of CPUs; 0 means unlimited. */
    public TaskSpec cpus(double most) {
        if (most == 0) {
            return without(CPUS);
        }
        if (!(most >= 0.001)) {
            throw new IllegalArgumentException("invalid CPU limit " + most + ": expected at least 0.001");
        }
        return with(CPUS, Double.toString(most));
    }

    /** Sets the memory limit in bytes; 0 means unlimited. */
    public TaskSpec memory(long maxBytes) {
        if (maxBytes == 0) {
            return without(MEMORY);
        }
        if (maxBytes < 1 << 20) {
            throw new IllegalArgumentException(
                    "invalid memory limit of " + maxBytes + " bytes: expected at least 1 MiB");
        }
        return with(MEMORY, Long.toString(maxBytes));
    }

    /**
     * Sets the stop signal and the stop grace period.
     *
     * @param signal the stop signal, such as TERM, or null for the default: the image's stop signal, or TERM for a
     *     program
     * @param grace how long to wait after the signal before the task is killed, up to 365 days. It also limits how long
     *     connections are drained before the signal is sent
     */
    public TaskSpec stop(@Nullable String signal, Duration grace) {
        if (signal != null && !SIGNALS.contains(signal.replaceFirst("^SIG", ""))) {
            throw new IllegalArgumentException(
                    "unknown stop signal " + signal + ": expected one of " + String.join(", ", SIGNALS));
        }
        if (grace.isNegative() || grace.compareTo(MAX_GRACE) > 0) {
            throw new IllegalArgumentException("the stop grace period must be between 0 and " + MAX_GRACE.toHours()
                    + "h, not " + grace.toSeconds() + "s");
        }
        TaskSpec other = with(GRACE, Long.toString(grace.toMillis()));
        return signal == null ? other : other.with(SIGNAL, signal.replaceFirst("^SIG", ""));
    }

    /** Sets the restart condition. The default is {@link Restart#ANY}. */
    public TaskSpec restart(Restart when) {
        return with(RESTART, when.text());
    }

    // ------------------------------------------------------------------ options

    /**
     * Sets an option. For a {@linkplain TaskOption#isRepeatable repeatable} option, this adds the value, or replaces
     * the one with the same key.
     *
     * @throws IllegalArgumentException if the value is invalid, or the option does not apply to this kind of task
     */
    public <T> TaskSpec set(TaskOption<T> option, T value) {
        if (Boolean.FALSE.equals(value)) {
            return unset(option);
        }
        if (!option.appliesTo(kind())) {
            throw new IllegalArgumentException(option + " applies only to images, not to programs: remove it");
        }
        T added = option.parse(option.format(value)); // Validates the value, and normalizes it.
        var all = new ArrayList<>(all(option));
        all.replaceAll(each -> option.replaces(added, each) ? added : each);
        if (!all.contains(added)) {
            all.add(added);
        }
        return with(option, all);
    }

    /** Removes all values of an option. */
    public TaskSpec unset(TaskOption<?> option) {
        return without(OptionKeys.PREFIX + option.name());
    }

    /** Removes the values of a repeatable option that have the given key, if there are any. */
    public <T> TaskSpec remove(TaskOption<T> option, String key) {
        return with(
                option,
                all(option).stream().filter(each -> !option.isNamed(each, key)).toList());
    }

    private <T> TaskSpec with(TaskOption<T> option, List<T> all) {
        return all.isEmpty()
                ? unset(option)
                : with(
                        OptionKeys.PREFIX + option.name(),
                        all.stream().map(option::format).toList());
    }

    /** Returns the value of an option, or its first value if it is repeatable. */
    public <T> Optional<T> get(TaskOption<T> option) {
        return one(OptionKeys.PREFIX + option.name()).map(option::parse);
    }

    /** Returns the values of an option, in the order in which they were added. */
    public <T> List<T> all(TaskOption<T> option) {
        return strings(OptionKeys.PREFIX + option.name()).stream()
                .map(option::parse)
                .toList();
    }

    /** Returns whether a boolean option is true. */
    public boolean isSet(TaskOption<Boolean> option) {
        return get(option).orElse(false);
    }

    // ------------------------------------------------------------------ accessors

    public String kind() {
        return one(KIND).orElse("");
    }

    /** Returns the program and its arguments, or the image and its command. */
    public List<String> command() {
        return strings(COMMAND);
    }

    /** Returns the environment variables as {@code NAME=VALUE} strings. */
    public List<String> environment() {
        return strings(ENVIRONMENT);
    }

    /** Returns the number of updates forced with {@link #again}. */
    public int round() {
        return one(ROUND).map(Integer::parseInt).orElse(0);
    }

    public Optional<String> directory() {
        return one(DIRECTORY);
    }

    public Optional<String> user() {
        return one(USER);
    }

    public List<String> mounts() {
        return strings(MOUNTS);
    }

    public List<TaskSecret> secrets() {
        return strings(SECRETS).stream().map(TaskSecret::parse).toList();
    }

    /** Returns the CPU limit, or empty if there is none. */
    public Optional<Double> cpus() {
        return one(CPUS).map(Double::valueOf);
    }

    /** Returns the memory limit in bytes, or empty if there is none. */
    public Optional<Long> memory() {
        return one(MEMORY).map(Long::valueOf);
    }

    /** Returns the stop signal, such as TERM, or empty for the default. */
    public Optional<String> stopSignal() {
        return one(SIGNAL);
    }

    public Duration stopGrace() {
        // Clamp the value: earlier releases stored any duration, and a task whose grace period overflows could never be
        // stopped.
        return one(GRACE)
                .map(millis -> Duration.ofMillis(Math.clamp(Long.parseLong(millis), 0, MAX_GRACE.toMillis())))
                .orElse(DEFAULT_GRACE);
    }

    public Restart restart() {
        return one(RESTART).map(Restart::parse).orElse(Restart.ANY);
    }

    /** Returns all settings as a map keyed by setting name, which can be passed to {@link #of(Map)}. */
    public Map<String, List<String>> toMap() {
        return values;
    }

    /**
     * Creates a specification from the result of {@link #toMap}. Unknown settings, such as those of a later version,
     * are preserved.
     */
    public static TaskSpec of(Map<String, List<String>> values) {
        var all = new TreeMap<String, List<String>>();
        values.forEach((name, value) -> all.put(name, List.copyOf(value)));
        return new TaskSpec(all);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TaskSpec spec && spec.values.equals(values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    /** Returns the kind and the command. The environment is omitted because it may contain secrets. */
    @Override
    public String toString() {
        return kind() + " " + String.join(" ", command());
    }
}
