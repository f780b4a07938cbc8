package io.dunlin.runners.output;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in a program's output, written as {@code OFFSET[@MICROSECONDS][/UNTIL]}.
 *
 * @param offset the offset of the next byte in the output stream
 * @param lineTime the time of the line that continues at the offset, or empty at the start of a line
 * @param until the end of the output when the reader began to catch up, or 0 once it has. A reader that stops there
 *     finishes even if the program writes faster than it reads
 */
record OutputCursor(long offset, Optional<Instant> lineTime, long until) {
    private static final Pattern SYNTAX = Pattern.compile("(\\d{1,18})(?:@(-?\\d{1,18}))?(?:/(\\d{1,18}))?");

    static OutputCursor at(long offset) {
        return new OutputCursor(offset, Optional.empty(), 0);
    }

    static OutputCursor parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("invalid log cursor: expected the cursor of an earlier page");
        }
        return new OutputCursor(
                Long.parseLong(parts.group(1)),
                Optional.ofNullable(parts.group(2))
                        .map(micros -> Instant.EPOCH.plus(Long.parseLong(micros), ChronoUnit.MICROS)),
                parts.group(3) == null ? 0 : Long.parseLong(parts.group(3)));
    }

    OutputCursor until(long end) {
        return new OutputCursor(offset, lineTime, end);
    }

    @Override
    public String toString() {
        return offset
                + lineTime.map(time -> "@" + (time.getEpochSecond() * 1_000_000 + time.getNano() / 1000))
                        .orElse("")
                + (until > offset ? "/" + until : "");
    }
}
