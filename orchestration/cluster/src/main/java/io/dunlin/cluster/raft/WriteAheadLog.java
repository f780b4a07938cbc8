package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Reads and encodes the records of an append-only file. The record format, with sizes in bytes, is: magic (4) │ length
 * (4) │ CRC-32C of the length and the payload (4) │ payload. A crash may leave a torn write at the end of the file,
 * which is truncated. An invalid record followed by a valid record indicates that the disk has lost synced data. Each
 * instance reads one file, one record at a time.
 */
final class WriteAheadLog {
    private static final int MAGIC = 0x444C_4F47; // "DLOG"
    private static final int HEADER_BYTES = 3 * Integer.BYTES;
    private static final int BLOCK_BYTES = 64 << 10;

    private final ManagerFiles files;
    private final String file;
    private final long size;

    WriteAheadLog(ManagerFiles files, String file) throws IOException {
        this.files = files;
        this.file = file;
        this.size = files.size(file);
    }

    /** Receives the records of a file in order. */
    @FunctionalInterface
    interface Visitor {
        void visit(long offset, byte[] record) throws IOException;
    }

    static byte[] record(byte[] record) {
        CRC32C sum = sum(record.length);
        sum.update(record);
        return ByteBuffer.allocate(HEADER_BYTES + record.length)
                .putInt(MAGIC)
                .putInt(record.length)
                .putInt((int) sum.getValue())
                .put(record)
                .array();
    }

    private static CRC32C sum(int length) {
        var sum = new CRC32C();
        sum.update(ByteBuffer.allocate(Integer.BYTES).putInt(length).flip());
        return sum;
    }

    /**
     * Reads a file that consists of a single record and is always replaced as a whole.
     *
     * @return the parsed record, or empty if the file does not exist
     * @throws CorruptLogException if the file is not exactly one valid record
     */
    static <T> Optional<T> single(ManagerFiles files, String file, Function<ByteReader, T> parser) throws IOException {
        var wal = new WriteAheadLog(files, file);
        if (wal.size == 0) {
            if (files.read(file).isPresent()) {
                throw new CorruptLogException(file, "is corrupt: it is empty");
            }
            return Optional.empty();
        }
        int length = wal.lengthAt(0);
        if (length < 0 || HEADER_BYTES + (long) length != wal.size) {
            throw new CorruptLogException(file, "is corrupt: its length or checksum is wrong");
        }
        return Optional.of(parse(file, files.read(file, HEADER_BYTES, length), parser));
    }

    /** Parses a record whose checksum has been verified. */
    static <T> T parse(String file, byte[] record, Function<ByteReader, T> parser) throws CorruptLogException {
        try {
            var in = new ByteReader(record);
            T value = parser.apply(in);
            in.requireEnd();
            return value;
        } catch (MalformedBytesException e) {
            throw unreadable(file, e);
        }
    }

    static CorruptLogException unreadable(String file, MalformedBytesException e) {
        return new CorruptLogException(file, "is corrupt, or was written by a later version: " + e.getMessage());
    }

    /**
     * Passes each valid record to the visitor, in file order.
     *
     * @return the offset after the last valid record
     * @throws CorruptLogException if an invalid record is followed by a valid record
     */
    long scan(Visitor visitor) throws IOException {
        long offset = 0;
        for (int length = lengthAt(offset); length >= 0; length = lengthAt(offset)) {
            visitor.visit(offset, files.read(file, offset + HEADER_BYTES, length));
            offset += HEADER_BYTES + (long) length;
        }
        requireNoRecordAfter(offset);
        return offset;
    }

    /** Rereads a record that {@link #scan} has visited. */
    byte[] recordAt(long offset) throws IOException {
        int length = lengthAt(offset);
        if (length < 0) {
            throw new CorruptLogException(file, "is corrupt at byte " + offset);
        }
        return files.read(file, offset + HEADER_BYTES, length);
    }

    private void requireNoRecordAfter(long torn) throws IOException {
        for (long start = torn + 1; start <= size - HEADER_BYTES; start += BLOCK_BYTES) {
            // Consecutive blocks overlap, so that a magic number that spans a block boundary is found.
            int length = (int) Math.min(BLOCK_BYTES + Integer.BYTES - 1, size - start);
            var block = ByteBuffer.wrap(files.read(file, start, length));
            for (int i = 0; i <= length - Integer.BYTES; i++) {
                if (block.getInt(i) == MAGIC && lengthAt(start + i) >= 0) {
                    throw new CorruptLogException(
                            file, "is corrupt at byte " + torn + ", and intact again from byte " + (start + i));
                }
            }
        }
    }

    /**
     * Returns the length of the record at an offset, or -1 if there is no valid record there. The checksum is computed
     * block by block to bound memory use, because a corrupt length field can be huge.
     */
    private int lengthAt(long offset) throws IOException {
        if (offset > size - HEADER_BYTES) {
            return -1;
        }
        var header = ByteBuffer.wrap(files.read(file, offset, HEADER_BYTES));
        int magic = header.getInt();
        int length = header.getInt();
        if (magic != MAGIC || length < 0 || length > size - offset - HEADER_BYTES) {
            return -1;
        }
        CRC32C sum = sum(length);
        for (long done = 0; done < length; done += BLOCK_BYTES) {
            sum.update(files.read(file, offset + HEADER_BYTES + done, (int) Math.min(BLOCK_BYTES, length - done)));
        }
        return header.getInt() == (int) sum.getValue() ? length : -1;
    }
}
