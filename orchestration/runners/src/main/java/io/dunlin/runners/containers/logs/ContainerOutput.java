package io.dunlin.runners.containers.logs;

import io.dunlin.swarm.TaskOutput;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Reads a size-limited part of a container's log, regardless of the log's total size. If output is omitted, a marker
 * line is inserted in its place. This is the form of {@link io.dunlin.swarm.TaskRunner#output}, which managers of version
 * 0.2.0 request; {@link ContainerLog} serves all other requests.
 */
public final class ContainerOutput {
    static final String OMITTED = "(earlier output omitted: size limit reached)\n";

    /**
     * The number of log entries to fetch in the first request. The container engine can limit a log request only by
     * entry count, not by bytes. If the result is below the size limit, the request is repeated with a higher count.
     */
    private static final int FIRST_TAIL = 256;

    private static final int TAIL_GROWTH = 8;

    /**
     * The lower bound for the output size limit, in bytes. It leaves space for the omission and truncation markers and
     * some log output.
     */
    private static final int MIN_SIZE = 128;

    private final ContainerLog.Source log;
    private final int maxSize;

    /**
     * Creates a reader.
     *
     * @param maxSize the maximum size of the text, as measured by {@link LogLines#size}
     */
    public ContainerOutput(ContainerLog.Source log, int maxSize) {
        this.log = log;
        this.maxSize = Math.max(MIN_SIZE, maxSize);
    }

    /**
     * Returns part of the log.
     *
     * @param position the position from an earlier call, or empty to read the last lines
     * @param lines the number of lines to return if no position is given
     */
    public TaskOutput read(String position, int lines) throws IOException {
        return position.isEmpty() ? last(lines) : after(LogPosition.parse(position));
    }

    /**
     * Returns the log lines after the given position, up to the size limit. The result includes the position at which
     * to continue.
     */
    TaskOutput after(LogPosition start) throws IOException {
        try (InputStream frames = log.open("since=" + start.since())) {
            var lines = new LogLines(frames, start, maxSize);
            var text = new StringBuilder();
            LogPosition end = start;
            int free = maxSize;
            for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
                free -= LogLines.size(line.get());
                if (free < 0) {
                    break;
                }
                text.append(line.get());
                end = lines.position();
            }
            return new TaskOutput(text.toString(), end.toString());
        }
    }

    /** Returns the last {@code count} log lines, or fewer if they exceed the size limit. */
    TaskOutput last(int count) throws IOException {
        // Request one extra entry to find out whether the first line is complete.
        int entries = Math.min(FIRST_TAIL, count + 1);
        while (true) {
            Tail tail = tail(entries, count);
            if (tail.isComplete()) {
                return tail.output();
            }
            entries = Math.multiplyExact(entries, TAIL_GROWTH);
        }
    }

    /**
     * The result of one request for the end of the log.
     *
     * @param isComplete whether enough entries were fetched, so that fetching earlier ones would change neither the
     *     output nor the log position
     */
    private record Tail(TaskOutput output, boolean isComplete) {}

    private Tail tail(int entries, int count) throws IOException {
        try (InputStream frames = log.open("tail=" + entries)) {
            int capacity = maxSize - LogLines.size(OMITTED);
            var lines = new LogLines(frames, LogPosition.START, capacity);
            var kept = new ArrayDeque<String>();
            int size = 0;
            int seen = 0;
            for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
                seen++;
                kept.addLast(line.get());
                size += LogLines.size(line.get());
                while (kept.size() > count || size > capacity) {
                    size -= LogLines.size(kept.removeFirst());
                }
            }
            boolean isWholeLog = lines.entries() < entries;
            boolean hasEarlierTimestamp = lines.position().entries() < lines.entries();
            String note = kept.size() < Math.min(count, seen) ? OMITTED : "";
            return new Tail(
                    new TaskOutput(
                            note + String.join("", kept), lines.position().toString()),
                    isWholeLog || (kept.size() < seen && hasEarlierTimestamp));
        }
    }
}
