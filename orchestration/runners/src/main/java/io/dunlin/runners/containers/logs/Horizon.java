package io.dunlin.runners.containers.logs;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The end of a task's log at the time when a reader began to page through it. It travels as a suffix of the cursor, and
 * lets the reader finish even if the task writes faster than the pages are read.
 *
 * @param time a time after that of the last entry
 */
record Horizon(int run, Instant time) {
    private static final Pattern SUFFIX = Pattern.compile("~(\\d{1,9})_(\\d{1,12})$");

    static Optional<Horizon> of(String cursor) {
        Matcher parts = SUFFIX.matcher(cursor);
        return parts.find()
                ? Optional.of(new Horizon(
                        Integer.parseInt(parts.group(1)), Instant.ofEpochSecond(Long.parseLong(parts.group(2)))))
                : Optional.empty();
    }

    static String removeFrom(String cursor) {
        return SUFFIX.matcher(cursor).replaceFirst("");
    }

    String appendTo(LogCursor cursor) {
        return cursor + "~" + run + "_" + time.getEpochSecond();
    }

    boolean isBehind(LogCursor cursor) {
        return cursor.run() > run
                || (cursor.run() == run
                        && (cursor.out().time().isAfter(time)
                                || cursor.error().time().isAfter(time)));
    }
}
