package io.dunlin.swarm;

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
 * What each task of a service runs: a program of the hosts, an image, or whatever a {@link TaskRunner} of your own makes of it.
 *
 * <pre>{@code
 * TaskSpec.program("/usr/bin/api", "--port", "8080").environment("LEVEL", "info").memory(256 << 20)
 * TaskSpec.image("nginx:1.27").mount("/srv/www:/usr/share/nginx/html:ro")
 * }</pre>
 *
 * <p>Immutable; each method returns a changed copy. No record, so that it can grow.
 */
public final class TaskSpec {
    /** The kind of tasks that are programs of the hosts. */
    public static final String PROGRAM = "program";

    /** The kind of tasks that are containers. */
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
    private static final Duration USUAL_GRACE = Duration.ofSeconds(10);

    /** Longer than anybody waits, and short enough to count in nanoseconds. */
    private static final Duration MAX_GRACE = Duration.ofDays(365);

    /** By names, as they travel. */
    private final SortedMap<String, List<String>> values;

    /** When a task that ended by itself is started again. */
    public enum Restart {
        /** Always, sooner or later: the pause grows while it keeps failing. */
        ANY("any"),
        /** Unless it ended well, with exit code 0. */
        ON_FAILURE("on-failure"),
        /** Never. */
        NONE("none");

        private final String text;

        Restart(String text) {
            this.text = text;
        }

        /** As people write it: {@code on-failure}. */
        public String text() {
            return text;
        }

        /**
         * Reads what {@link #text} gives.
         *
         * @throws IllegalArgumentException naming what is allowed
         */
        public static Restart parse(String text) {
            return Arrays.stream(values())
                    .filter(each -> each.text.equalsIgnoreCase(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "restart condition \"" + text + "\": allowed are any, on-failure and none"));
        }
    }

    private TaskSpec(SortedMap<String, List<String>> values) {
        this.values = Collections.unmodifiableSortedMap(values);
    }

    /** A program that is on the hosts, with its arguments. Each task has a network namespace of its own. */
    public static TaskSpec program(String... command) {
        return of(PROGRAM, command);
    }

    /** An image, and what it is to run instead of its own command, if anything. */
    public static TaskSpec image(String image, String... command) {
        var all = new ArrayList<>(List.of(image));
        all.addAll(List.of(command));
        return of(IMAGE, all.toArray(String[]::new));
    }

    /**
     * Something for a {@link TaskRunner} of yours.
     *
     * @param kind as of {@link TaskRunner#kind}
     * @param command of which the runner knows what it means: at least a name
     */
    public static TaskSpec of(String kind, String... command) {
        if (kind.isBlank() || command.length == 0 || command[0].isBlank()) {
            throw new IllegalArgumentException(
                    kind.isBlank()
                            ? "the kind of task is empty"
                            : "the " + kind + " is empty: give the one that the tasks are to run");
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

    private List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    private Optional<String> one(String name) {
        return all(name).stream().findFirst();
    }

    /** Runs something else of the same kind, with everything else as it was. */
    public TaskSpec command(List<String> other) {
        return with(COMMAND, other);
    }

    /** Runs the same, and counts as another one all the same: tasks are replaced, and images fetched again. */
    public TaskSpec again() {
        return with(ROUND, Integer.toString(round() + 1));
    }

    /** Adds a variable. */
    public TaskSpec environment(String name, String value) {
        if (name.isEmpty() || name.contains("=")) {
            // What follows an equals sign is probably the value, which may be a password.
            throw new IllegalArgumentException(
                    "variable \"" + name.split("=", -1)[0] + "\": its name must not be empty or contain \"=\"");
        }
        var all = new ArrayList<>(withoutVariable(name));
        all.add(name + "=" + value);
        return with(ENVIRONMENT, all);
    }

    /** Leaves out a variable. */
    public TaskSpec noEnvironment(String name) {
        return with(ENVIRONMENT, withoutVariable(name));
    }

    private List<String> withoutVariable(String name) {
        return all(ENVIRONMENT).stream()
                .filter(each -> !each.startsWith(name + "="))
                .toList();
    }

    /** Runs it in this directory. */
    public TaskSpec directory(String path) {
        return with(DIRECTORY, path);
    }

    /** Runs it as this user of the host or the image, {@code USER[:GROUP]}. Default: root for programs, and for an image what it says itself. */
    public TaskSpec user(String name) {
        if (!name.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*(:[A-Za-z0-9_][A-Za-z0-9_.-]*)?")) {
            throw new IllegalArgumentException(
                    "user \"" + name + "\": allowed is a user's name or number, and a group's behind a colon");
        }
        return with(USER, name);
    }

    /**
     * Shows an image a directory of its host.
     *
     * @param mount {@code /on/the/host:/in/the/container}, with {@code :ro} behind it if it is only to be read
     */
    public TaskSpec mount(String mount) {
        if (!mount.matches("/[^:]*:/[^:]*(:r[ow])?")) {
            throw new IllegalArgumentException(
                    "mount \"" + mount + "\": allowed is /on/the/host:/in/the/container, with :ro behind it or not");
        }
        var all = new ArrayList<>(all(MOUNTS));
        all.add(mount);
        return with(MOUNTS, all);
    }

    /** Shows an image a directory no more: the one that it sees at this path. */
    public TaskSpec noMount(String inside) {
        return with(
                MOUNTS,
                all(MOUNTS).stream()
                        .filter(mount -> !mount.split(":", -1)[1].equals(inside))
                        .toList());
    }

    /** Gives it a secret of the swarm, in place of the one that it has at the same path. */
    public TaskSpec secret(TaskSecret secret) {
        if (kind().equals(PROGRAM) && secret.target().startsWith("/")) {
            throw new IllegalArgumentException("secret " + secret.source() + ", target " + secret.target()
                    + ": a program has its secrets in " + TaskSecret.DIRECTORY + ", so give a file's name alone");
        }
        return secrets(Stream.concat(
                secrets().stream().filter(each -> !each.path().equals(secret.path())), Stream.of(secret)));
    }

    /** Takes the secret of this name away from it. */
    public TaskSpec noSecret(String name) {
        return secrets(secrets().stream().filter(each -> !each.source().equals(name)));
    }

    private TaskSpec secrets(Stream<TaskSecret> secrets) {
        List<String> texts = secrets.map(TaskSecret::toString).toList();
        return texts.isEmpty() ? without(SECRETS) : with(SECRETS, texts);
    }

    /** Lets it use so many processors at most; 0: as many as there are. */
    public TaskSpec cpus(double most) {
        if (most == 0) {
            return without(CPUS);
        }
        if (!(most >= 0.001)) {
            throw new IllegalArgumentException(most + " processors: at least 0.001 are needed");
        }
        return with(CPUS, Double.toString(most));
    }

    /** Lets it use so much memory at most; 0: as much as there is. */
    public TaskSpec memory(long mostBytes) {
        if (mostBytes == 0) {
            return without(MEMORY);
        }
        if (mostBytes < 1 << 20) {
            throw new IllegalArgumentException(mostBytes + " bytes of memory: at least 1 MiB is needed");
        }
        return with(MEMORY, Long.toString(mostBytes));
    }

    /**
     * Says how it ends when it is told to.
     *
     * @param signal such as TERM; null: the image's, and TERM for programs
     * @param grace after which it is killed, up to 365 days. Its connections have as much to end before the signal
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

    public TaskSpec restart(Restart when) {
        return with(RESTART, when.text());
    }

    // ------------------------------------------------------------------ what it says

    public String kind() {
        return one(KIND).orElse("");
    }

    /** A program with its arguments, or an image with what it is to run. */
    public List<String> command() {
        return all(COMMAND);
    }

    /** As {@code NAME=VALUE}. */
    public List<String> environment() {
        return all(ENVIRONMENT);
    }

    /** Returns how often {@link #again} was asked for. */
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
        return all(MOUNTS);
    }

    public List<TaskSecret> secrets() {
        return all(SECRETS).stream().map(TaskSecret::parse).toList();
    }

    /** Empty: as many as there are. */
    public Optional<Double> cpus() {
        return one(CPUS).map(Double::valueOf);
    }

    /** In bytes. Empty: as much as there is. */
    public Optional<Long> memory() {
        return one(MEMORY).map(Long::valueOf);
    }

    /** The signal that ends it, such as TERM. */
    public Optional<String> stopSignal() {
        return one(SIGNAL);
    }

    public Duration stopGrace() {
        // Earlier releases stored any length, and a task with one that overflows could never be stopped.
        return one(GRACE)
                .map(millis -> Duration.ofMillis(Math.clamp(Long.parseLong(millis), 0, MAX_GRACE.toMillis())))
                .orElse(USUAL_GRACE);
    }

    public Restart restart() {
        return one(RESTART).map(Restart::parse).orElse(Restart.ANY);
    }

    /** All of it by names, for {@link #of(Map)}. */
    public Map<String, List<String>> toMap() {
        return values;
    }

    /** Makes a specification of what {@link #toMap} gave. Names that this version does not know stay in it. */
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

    /** Leaves out the environment, which may have secrets. */
    @Override
    public String toString() {
        return kind() + " " + String.join(" ", command());
    }
}
