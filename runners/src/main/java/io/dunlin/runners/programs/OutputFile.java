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
 * The end of what a program has printed, in the segments that the {@link OutputLogger} writes. The first segment is
 * {@code path}; each later one has its offset in the whole output as a suffix. The logger may delete a segment at any time.
 */
record OutputFile(Path path) {
    /** The most that is read at once. */
    private static final int CHUNK = 256 << 10;

    /** Returns the segments by their offsets. */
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

    /** Drops the oldest output if there is more than {@code limit} bytes. What is printed in that moment may be lost. */
    void trim(long limit) throws IOException {
        long total = 0;
        boolean isNewest = true;
        for (Path segment : segments().descendingMap().values()) {
            total += size(segment);
            if (total > limit && isNewest) {
                keepEnd(segment, (int) (limit / 4));
            } else if (total > limit) {
                Files.deleteIfExists(segment);
            }
            isNewest = false;
        }
    }

    private static void keepEnd(Path segment, int length) throws IOException {
        try (var file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var end = ByteBuffer.allocate(length);
            fill(end, file, Math.max(0, file.size() - length));
            file.truncate(0);
            file.write(end.flip(), 0);
        } catch (NoSuchFileException e) {
            // It was deleted meanwhile, which has the same effect.
        }
    }

    private static void fill(ByteBuffer bytes, FileChannel file, long from) throws IOException {
        file.position(from);
        while (bytes.hasRemaining() && file.read(bytes) > 0) {
            // until the buffer is full or the file ends
        }
    }

    /**
     * Reads some of it.
     *
     * @param position of {@link TaskOutput}; empty: the last lines
     * @param lines how many, if there is no position
     * @param mostBytes of the text. As JSON, the text takes at most twice as much
     */
    TaskOutput read(String position, int lines, int mostBytes) throws IOException {
        int most = Math.clamp(mostBytes, 1, CHUNK);
        NavigableMap<Long, Path> segments = segments();
        if (segments.isEmpty()) {
            return position.isEmpty() ? TaskOutput.NOTHING : new TaskOutput("", position);
        }
        long end = segments.lastKey() + size(segments.lastEntry().getValue());
        long wanted = position.isEmpty() ? end - most : Long.parseLong(position);
        long from = Math.max(segments.firstKey(), wanted > end ? 0 : wanted); // beyond the end if it was trimmed since
        var bytes = ByteBuffer.allocate(Math.clamp(end - from, 0, most));
        for (Map.Entry<Long, Path> segment :
                segments.tailMap(segments.floorKey(from), true).entrySet()) {
            if (bytes.position() == 0) {
                from = Math.max(from, segment.getKey()); // skips what is missing of the segment before
            }
            long offset = from + bytes.position() - segment.getKey();
            if (offset >= 0 && !append(segment.getValue(), offset, bytes)) {
                break;
            }
        }
        bytes.flip();
        return position.isEmpty() ? tail(bytes, from, lines, most) : next(bytes, from, most);
    }

    /** Returns whether the buffer has space left. */
    private static boolean append(Path segment, long offset, ByteBuffer bytes) throws IOException {
        try (var file = FileChannel.open(segment, StandardOpenOption.READ)) {
            fill(bytes, file, offset);
        } catch (NoSuchFileException e) {
            // The logger has rotated it away. The reader continues with the next segment.
        }
        return bytes.hasRemaining();
    }

    private static TaskOutput tail(ByteBuffer bytes, long from, int lines, int most) {
        int begin = bytes.limit();
        for (int room = 2 * most; begin > 0 && room >= jsonSize(bytes.get(begin - 1)); begin--) {
            room -= jsonSize(bytes.get(begin - 1));
        }
        String text = StandardCharsets.UTF_8.decode(bytes.position(begin)).toString();
        return new TaskOutput(last(text, lines), Long.toString(from + bytes.limit()));
    }

    private static TaskOutput next(ByteBuffer bytes, long from, int most) {
        int end = 0;
        for (int room = 2 * most; end < bytes.limit() && (end == 0 || room >= jsonSize(bytes.get(end))); end++) {
            room -= jsonSize(bytes.get(end));
        }
        int full = end < bytes.limit() ? end : most;
        bytes.limit(wholeLines(bytes.limit(end), full));
        return new TaskOutput(StandardCharsets.UTF_8.decode(bytes).toString(), Long.toString(from + bytes.limit()));
    }

    /** The most that a byte takes in JSON. Without this weight, binary output would exceed the limits of RPC frames. */
    private static int jsonSize(byte value) {
        return switch (value) {
            case '\n', '\r', '\t', '"', '\\' -> 2;
            default -> value < 0 ? 3 : value < ' ' ? 6 : 1; // the replacement character, or an escape
        };
    }

    /** Leaves out a line that is still being written, but for one that is longer than what is read at once. */
    private static int wholeLines(ByteBuffer bytes, int most) {
        int end = bytes.limit();
        while (end > 0 && bytes.get(end - 1) != '\n') {
            end--;
        }
        return end == 0 && bytes.limit() == most ? most : end;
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
