package io.dunlin.swarm;

import io.dunlin.common.text.Excerpt;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A resource limit of a task's processes, as in setrlimit(2).
 *
 * @param name the resource, in lower case and without the prefix {@code RLIMIT_}, such as {@code nofile}
 * @param soft the limit in effect, or {@link #UNLIMITED}
 * @param hard the value up to which a process may raise the limit, or {@link #UNLIMITED}
 */
public record Ulimit(String name, long soft, long hard) {
    public static final long UNLIMITED = -1;

    private static final List<String> NAMES = List.of(
            "core",
            "cpu",
            "data",
            "fsize",
            "locks",
            "memlock",
            "msgqueue",
            "nice",
            "nofile",
            "nproc",
            "rss",
            "rtprio",
            "rttime",
            "sigpending",
            "stack");
    private static final Pattern SYNTAX = Pattern.compile("(\\w+)=(-1|[0-9]{1,18})(?::(-1|[0-9]{1,18}))?");

    public Ulimit {
        if (!NAMES.contains(name)) {
            throw new IllegalArgumentException(
                    "unknown resource \"" + Excerpt.of(name) + "\": expected one of " + String.join(", ", NAMES));
        }
        if (soft < UNLIMITED || hard < UNLIMITED || Long.compareUnsigned(soft, hard) > 0) {
            throw new IllegalArgumentException(name + "=" + soft + ":" + hard
                    + ": the soft limit must be between 0 and the hard limit; -1 means unlimited");
        }
    }

    /**
     * Parses {@code NAME=SOFT:HARD}, or {@code NAME=LIMIT} for two equal limits.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static Ulimit parse(String text) {
        Matcher parts = SYNTAX.matcher(text.strip().toLowerCase(Locale.ROOT).replace("unlimited", "-1"));
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "\"" + Excerpt.of(text) + "\": expected NAME=SOFT[:HARD], such as nofile=1024:4096");
        }
        long soft = Long.parseLong(parts.group(2));
        return new Ulimit(parts.group(1), soft, parts.group(3) == null ? soft : Long.parseLong(parts.group(3)));
    }

    /** Returns the text that {@link #parse} reads. */
    @Override
    public String toString() {
        return name + "=" + soft + ":" + hard;
    }
}
