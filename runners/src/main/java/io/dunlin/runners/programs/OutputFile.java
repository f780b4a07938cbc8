package io.dunlin.runners.programs;

import io.dunlin.swarm.TaskOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A program's most recent log output, which {@link OutputLogger} writes to a series of segment files. The first segment
 * is at {@code path}. Each later segment has a file name suffix that gives its starting byte offset in the output
 * stream. The logger may delete a segment at any time.
 */
record OutputFile(Path path) {
    /** The maximum number of bytes per read. */
    private static final int CHUNK = 256 << 10;

    /** Returns the segment files, keyed by their starting byte offset in the output stream. */
    NavigableMap<Long, Path> segments() throws IOException {
        var segments = new TreeMap<Long, Path>();
        String base = path.getFileName().toString();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path.resolveSibling(""), base + "{,.[0-9]*}")) {
            for (Path file : files) {
                String suffix = file.getFileName().toString().substring(base.length());
                if (suffix.matches("(\\.\\d{1,18})?")) {
                    segments.put(suffix.isEmpty() ? 0 : Long.parseLong(suffix.substring(1)), file);
                }
            }
        } catch (NoSuchFileException e) {
            // The task has not started yet, or was removed: it has no output.
        }
        return segments;
    }

    private static long size(Path segment) throws IOException {
        try {
            return Files.size(segment);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    /**
     * Drops the oldest output if the total exceeds {@code limit} bytes. Output that is written concurrently may be
     * lost.
     */
    void trim(long limit) throws IOException {
        long total = 0;
        boolean isNewest = true;
        for (Path segment : segments().descendingMap().values()) {
            total += size(segment);
            if (total > limit && isNewest) {
                keepTail(segment, (int) (limit / 4));
            } else if (total > limit) {
                Files.deleteIfExists(segment);
            }
            isNewest = false;
        }
    }

    private static void keepTail(Path segment, int length) throws IOException {
        try (var file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var end = ByteBuffer.allocate(length);
            fill(end, file, Math.max(0, file.size() - length));
            file.truncate(0);
            file.write(end.flip(), 0);
        } catch (NoSuchFileException e) {
            // The segment was deleted concurrently, which also frees the space.
        }
    }

    private static void fill(ByteBuffer bytes, FileChannel file, long from) throws IOException {
        file.position(from);
        while (bytes.hasRemaining() && file.read(bytes) > 0) {
            // Keep reading until the buffer is full or the end of the file is reached.
        }
    }

    /**
     * Reads a chunk of the program's output.
     *
     * @param position the cursor from an earlier {@link TaskOutput}, or an empty string to read the last lines
     * @param lines the number of lines to return if no position is given
     * @param maxBytes the maximum size of the text, in bytes; its JSON encoding is at most twice as large
     */
    TaskOutput read(String position, int lines, int maxBytes) throws IOException {
        int max = Math.clamp(maxBytes, 1, CHUNK);
        NavigableMap<Long, Path> segments = segments();
        if (segments.isEmpty()) {
            return position.isEmpty() ? TaskOutput.NOTHING : new TaskOutput("", position);
        }
        long end = segments.lastKey() + size(segments.lastEntry().getValue());
        long desired = position.isEmpty() ? end - max : Long.parseLong(position);
        // the position is past the end if the file has been trimmed
        long from = Math.max(segments.firstKey(), desired > end ? 0 : desired);
        var bytes = ByteBuffer.allocate(Math.clamp(end - from, 0, max));
        for (Map.Entry<Long, Path> segment :
                segments.tailMap(segments.floorKey(from), true).entrySet()) {
            if (bytes.position() == 0) {
                from = Math.max(from, segment.getKey()); // skip any gap before this segment
            }
            long offset = from + bytes.position() - segment.getKey();
            if (offset >= 0 && !append(segment.getValue(), offset, bytes)) {
                break;
            }
        }
        bytes.flip();
        return position.isEmpty() ? tail(bytes, from, lines, max) : next(bytes, from, max);
    }

    /** Appends a segment's bytes from {@code offset} to the buffer, and returns whether the buffer has space left. */
    private static boolean append(Path segment, long offset, ByteBuffer bytes) throws IOException {
        try (var file = FileChannel.open(segment, StandardOpenOption.READ)) {
            fill(bytes, file, offset);
        } catch (NoSuchFileException e) {
            // The logger has deleted this segment during rotation; continue with the next one.
        }
        return bytes.hasRemaining();
    }

    private static TaskOutput tail(ByteBuffer bytes, long from, int lines, int max) {
        int begin = bytes.limit();
        for (int remaining = 2 * max; begin > 0 && remaining >= jsonSize(bytes.get(begin - 1)); begin--) {
            remaining -= jsonSize(bytes.get(begin - 1));
        }
        String text = StandardCharsets.UTF_8.decode(bytes.position(begin)).toString();
        return new TaskOutput(last(text, lines), Long.toString(from + bytes.limit()));
    }

    private static TaskOutput next(ByteBuffer bytes, long from, int max) {
        int end = 0;
        for (int remaining = 2 * max;
                end < bytes.limit() && (end == 0 || remaining >= jsonSize(bytes.get(end)));
                end++) {
            remaining -= jsonSize(bytes.get(end));
        }
        int full = end < bytes.limit() ? end : max;
        bytes.limit(wholeLines(bytes.limit(end), full));
        return new TaskOutput(StandardCharsets.UTF_8.decode(bytes).toString(), Long.toString(from + bytes.limit()));
    }

    /**
     * Returns the worst-case size of a byte after JSON encoding. Reads are limited by encoded size, because binary
     * output would otherwise exceed the maximum RPC frame size.
     */
    private static int jsonSize(byte value) {
        return switch (value) {
            case '\n', '\r', '\t', '"', '\\' -> 2;
            // A non-ASCII byte may become a 3-byte replacement character, and a control character becomes a 6-byte
            // escape.
            default -> value < 0 ? 3 : value < ' ' ? 6 : 1;
        };
    }

    /**
     * Returns the number of bytes up to and including the last newline in the buffer. If the buffer has reached the
     * read limit and contains no newline, returns the full buffer length.
     */
    private static int wholeLines(ByteBuffer bytes, int max) {
        int end = bytes.limit();
        while (end > 0 && bytes.get(end - 1) != '\n') {
            end--;
        }
        return end == 0 && bytes.limit() == max ? max : end;
    }

    private static String last(String text, int lines) {
        if (lines == 0) {
            return "";
        }
        int begin = text.endsWith("\n") ? text.length() - 1 : text.length();
        for (int i = 0; i < lines && begin >= 0; i++) {
            begin = text.lastIndexOf('\n', begin - 1);
        }
        return text.substring(begin + 1);
    }
}
