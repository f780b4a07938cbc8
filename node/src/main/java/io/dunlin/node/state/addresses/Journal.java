package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A small key-value store in one file, to which changes are appended. The file is rewritten once most of it is outdated.
 * Numbers are big-endian. Not thread-safe.
 * <pre>
 * "DUNLINAL" │ version (1): 3 │ frames, of which the first is a snapshot
 * frame: length (4) │ its complement (4) │ entries │ CRC-32C of the entries (4)
 * entry: key: length (1), UTF-8 │ value: length (4), bytes; an empty value removes the key
 * </pre>
 */
final class Journal {
    static final byte[] MAGIC = "DUNLINAL".getBytes(StandardCharsets.US_ASCII);
    static final int VERSION = 3;

    /** Enough for 200,000 endpoints on one host. */
    static final int MAX_LENGTH = 1 << 26;

    private static final int FRAME_OVERHEAD = 3 * Integer.BYTES;
    private static final int MIN_REWRITE = 64 << 10;

    /** Where the bytes are kept. Both writes survive a power failure once they return. */
    interface Disk {
        Optional<byte[]> read() throws IOException;

        void replace(byte[] content) throws IOException;

        /** Replaces everything from the offset on. Returns false if the file has been deleted or shortened. */
        boolean append(long offset, byte[] bytes) throws IOException;
    }

    private final @Nullable Disk disk;
    private final NavigableMap<String, Bytes> entries = new TreeMap<>();
    private final Map<String, Bytes> unsaved = new TreeMap<>();

    /** The valid length of the file, or 0 if it must be rewritten, and its length after the last rewrite. */
    private long length;

    private long snapshotLength;

    /** Creates an empty journal, which stores nothing if it has no disk. */
    Journal(@Nullable Disk disk) {
        this.disk = disk;
    }

    boolean isDurable() {
        return disk != null;
    }

    /** Reads a file of this version. A last frame that a crash has torn is ignored, because nothing has depended on it. */
    void load(byte[] file) throws IOException {
        int offset = MAGIC.length + 1;
        for (int end = frameEnd(file, offset); end > 0; end = frameEnd(file, offset)) {
            var in = new RecordReader(
                    Bytes.wrap(Arrays.copyOfRange(file, offset + 2 * Integer.BYTES, end - Integer.BYTES)));
            while (!in.isAtEnd()) {
                String key = in.string();
                Bytes value = in.raw((int) Math.min(in.number(Integer.BYTES), MAX_LENGTH));
                if (in.isMalformed()) {
                    throw new IOException("malformed despite a valid checksum");
                }
                entries.compute(key, (_, _) -> value.length() == 0 ? null : value);
            }
            snapshotLength = snapshotLength == 0 ? end : snapshotLength;
            offset = end;
        }
        if (snapshotLength == 0 || IntStream.range(offset, file.length).anyMatch(later -> frameEnd(file, later) > 0)) {
            throw new IOException("truncated or corrupt: checksum mismatch");
        }
        length = offset;
    }

    /** Returns the end of the valid frame at an offset, or 0 if there is none. */
    private static int frameEnd(byte[] file, int offset) {
        if (file.length - offset < FRAME_OVERHEAD) {
            return 0;
        }
        ByteBuffer bytes = ByteBuffer.wrap(file);
        int size = bytes.getInt(offset);
        int start = offset + 2 * Integer.BYTES;
        boolean isValid = size == ~bytes.getInt(offset + Integer.BYTES)
                && size >= 0
                && size <= file.length - offset - FRAME_OVERHEAD
                && bytes.getInt(start + size) == checksum(file, start, size);
        return isValid ? offset + FRAME_OVERHEAD + size : 0;
    }

    static int checksum(byte[] bytes, int offset, int length) {
        var checksum = new CRC32C();
        checksum.update(bytes, offset, length);
        return (int) checksum.getValue();
    }

    Map<String, Bytes> entries() {
        return Collections.unmodifiableMap(entries);
    }

    /** Sets a value, or removes the key if it is empty. */
    void put(String key, Bytes value) {
        if (disk != null && !value.equals(entries.getOrDefault(key, Bytes.EMPTY))) {
            unsaved.put(key, value);
            entries.compute(key, (_, _) -> value.length() == 0 ? null : value);
        }
    }

    void removeAll(String prefix) {
        List.copyOf(entries.subMap(prefix, prefix + Character.MAX_VALUE).keySet())
                .forEach(key -> put(key, Bytes.EMPTY));
    }

    boolean hasUnsaved() {
        return !unsaved.isEmpty();
    }

    /** Writes all changes. After a failure, the next call writes them. */
    void sync() throws IOException {
        if (disk == null || unsaved.isEmpty()) {
            return;
        }
        byte[] frame = frame(unsaved);
        boolean isWorthKeeping =
                length > 0 && length + frame.length <= Math.min(MAX_LENGTH, 2 * snapshotLength + MIN_REWRITE);
        if (isWorthKeeping && disk.append(length, frame)) {
            length += frame.length;
        } else {
            byte[] file = new RecordWriter()
                    .raw(Bytes.wrap(MAGIC))
                    .number(VERSION, 1)
                    .raw(Bytes.wrap(frame(entries)))
                    .bytes()
                    .array();
            if (file.length > MAX_LENGTH) {
                throw new IOException(file.length + " bytes of allocations exceed the limit of " + MAX_LENGTH);
            }
            length = 0; // A replacement that fails may still have taken effect.
            disk.replace(file);
            length = file.length;
            snapshotLength = file.length;
        }
        unsaved.clear();
    }

    private static byte[] frame(Map<String, Bytes> changes) {
        var body = new RecordWriter();
        changes.forEach((key, value) ->
                body.string(key).number(value.length(), Integer.BYTES).raw(value));
        byte[] bytes = body.bytes().array();
        return ByteBuffer.allocate(FRAME_OVERHEAD + bytes.length)
                .putInt(bytes.length)
                .putInt(~bytes.length)
                .put(bytes)
                .putInt(checksum(bytes, 0, bytes.length))
                .array();
    }
}
