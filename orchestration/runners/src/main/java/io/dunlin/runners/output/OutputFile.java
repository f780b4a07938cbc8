package io.dunlin.runners.output;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A program's most recent output, which its logger process writes to a series of segment files. The first segment is at
 * {@code path}. Each later segment has a file name suffix that gives its starting byte offset in the output stream. A
 * byte keeps its offset until it is dropped. The logger may delete a segment at any time.
 */
public record OutputFile(Path path) {
    /** Returns the segment files, keyed by their starting byte offset in the output stream. */
    public NavigableMap<Long, Path> segments() throws IOException {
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

    /** Returns the output as it is at this moment. */
    Snapshot snapshot() throws IOException {
        NavigableMap<Long, Path> segments = segments();
        Map.Entry<Long, Path> newest = segments.lastEntry();
        return new Snapshot(segments, newest == null ? 0 : newest.getKey() + size(newest.getValue()));
    }

    /**
     * The output up to a fixed end.
     *
     * @param end the offset after the last byte
     */
    record Snapshot(NavigableMap<Long, Path> segments, long end) {
        /** Returns the offset of the oldest byte. */
        long start() {
            return segments.isEmpty() ? 0 : segments.firstKey();
        }

        /**
         * Fills an empty buffer with consecutive bytes.
         *
         * @return the offset of the first byte, which is greater than {@code from} if that byte has been dropped
         */
        long read(long from, ByteBuffer bytes) throws IOException {
            long first = from;
            Long floor = segments.floorKey(from);
            for (Map.Entry<Long, Path> segment :
                    segments.tailMap(floor == null ? from : floor, true).entrySet()) {
                if (bytes.position() == 0) {
                    first = Math.max(first, segment.getKey());
                }
                long offset = first + bytes.position() - segment.getKey();
                if (offset < 0) {
                    break; // The bytes before this segment are missing.
                }
                bytes.limit(Math.clamp(end - first, 0, bytes.limit()));
                try (var file = FileChannel.open(segment.getValue(), StandardOpenOption.READ)) {
                    fill(bytes, file, offset);
                } catch (NoSuchFileException e) {
                    // The logger has deleted this segment during rotation; continue with the next one.
                }
            }
            return first;
        }
    }

    private static long size(Path segment) throws IOException {
        try {
            return Files.size(segment);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private static void fill(ByteBuffer bytes, FileChannel file, long from) throws IOException {
        file.position(from);
        while (bytes.hasRemaining() && file.read(bytes) > 0) {
            // Keep reading until the buffer is full or the end of the file is reached.
        }
    }

    /** Ends an incomplete last line, so that the program's next run starts on a line of its own. */
    public void endLine() throws IOException {
        Snapshot output = snapshot();
        var last = ByteBuffer.allocate(1);
        var _ = output.read(Math.max(0, output.end() - 1), last);
        if (last.position() == 1 && last.get(0) != '\n') {
            Files.write(output.segments().lastEntry().getValue(), new byte[] {'\n'}, StandardOpenOption.APPEND);
        }
    }

    /**
     * Drops the oldest output if the total exceeds {@code limit} bytes. Output that is written concurrently may be
     * lost.
     */
    public void trim(long limit) throws IOException {
        long total = 0;
        boolean isNewest = true;
        for (Map.Entry<Long, Path> segment : segments().descendingMap().entrySet()) {
            total += size(segment.getValue());
            if (total > limit && isNewest) {
                keepTail(segment.getValue(), segment.getKey(), (int) (limit / 4));
            } else if (total > limit) {
                Files.deleteIfExists(segment.getValue());
            }
            isNewest = false;
        }
    }

    /**
     * Moves the last bytes of the newest segment to a segment of their own, and drops the others. A writer may have the
     * file open for appending, so the file is emptied and renamed to its new offset rather than deleted.
     */
    private void keepTail(Path segment, long start, int length) throws IOException {
        try (var file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long from = file.size() - length;
            if (from <= 0) {
                return; // Another thread has trimmed the segment.
            }
            var tail = ByteBuffer.allocate(length);
            fill(tail, file, from);
            file.truncate(0);
            try {
                Files.write(segmentAt(start + from), tail.array());
            } finally {
                Files.move(segment, segmentAt(start + from + length), StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (NoSuchFileException e) {
            // The segment was deleted concurrently, which also frees the space.
        }
    }

    private Path segmentAt(long offset) {
        return path.resolveSibling(path.getFileName() + "." + offset);
    }
}
