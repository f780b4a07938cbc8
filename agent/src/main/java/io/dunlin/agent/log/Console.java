package io.dunlin.agent.log;

import io.dunlin.common.log.PrintableText;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Prints the messages of the agent and its node on standard error. Thread-safe. */
public final class Console {
    /** The severities, from the highest to the lowest. */
    public enum Level {
        ERROR("error: "),
        WARN("warning: "),
        INFO(""),
        DEBUG("debug: ");

        private final String label;

        Level(String label) {
            this.label = label;
        }
    }

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_RECENT = 256;

    /**
     * The stream from before {@code main}. An application may later redirect {@code System.err} to a logger that sends
     * over the overlay, which the node's own threads must not wait for.
     */
    private static final PrintStream STANDARD_ERROR = System.err;

    /** When each recent warning was last printed. Guarded by itself. */
    private static final Map<String, Long> RECENT = new LinkedHashMap<>();

    private static final Set<String> DEMOTED = ConcurrentHashMap.newKeySet();

    private static volatile Level threshold = Level.WARN;
    private static volatile boolean isMuted;

    private Console() {}

    public static void setLevel(Level level) {
        threshold = level;
    }

    static boolean isEnabled(Level level) {
        return level.compareTo(threshold) <= 0 && !isMuted;
    }

    /** Treats warnings that contain the text as debug messages, because the agent reports the matter in its own way. */
    public static void demote(String text) {
        DEMOTED.add(text);
    }

    /** Prints a line about the start, unless only errors are wanted. */
    public static void notice(String message) {
        if (isEnabled(Level.WARN)) {
            print(message);
        }
    }

    public static void warn(String message) {
        log(Level.WARN, message, null);
    }

    public static void info(String message) {
        log(Level.INFO, message, null);
    }

    /** Prints nothing further. After an aborted start, the node would only report the effects of being torn down. */
    public static void mute() {
        isMuted = true;
    }

    /** Prints why the JVM cannot start, as the last message. */
    public static void fatal(String message) {
        if (!isMuted) {
            mute();
            print(Level.ERROR.label + message);
        }
    }

    /** Prints a message. The same warning or error is printed at most once a minute, and a stack trace only for debugging. */
    public static void log(Level level, String message, @Nullable Throwable failure) {
        Level actual = level == Level.WARN && DEMOTED.stream().anyMatch(message::contains) ? Level.DEBUG : level;
        if (!isEnabled(actual) || actual.compareTo(Level.WARN) <= 0 && isRepeated(message)) {
            return;
        }
        print(actual.label + message + (failure == null ? "" : ": " + failure));
        if (failure != null && isEnabled(Level.DEBUG)) {
            failure.printStackTrace(STANDARD_ERROR);
        }
    }

    private static boolean isRepeated(String message) {
        long now = System.nanoTime();
        synchronized (RECENT) {
            Long last = RECENT.get(message);
            if (last != null && now - last < REPEAT_NANOS) {
                return true;
            }
            RECENT.put(message, now);
            if (RECENT.size() > MAX_RECENT) {
                RECENT.remove(RECENT.keySet().iterator().next());
            }
            return false;
        }
    }

    private static void print(String line) {
        STANDARD_ERROR.println("dunlin: " + PrintableText.of(line));
    }
}
