package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.ByteWriter;
import java.io.IOException;

/**
 * The content of the file {@value #FILE}, which records the last durable and the last committed index of the Raft log.
 * These indexes are stored outside the log to detect data loss: a log that was truncated at a record boundary looks
 * complete. The file is overwritten in place after the log has been synced, but is not synced itself. After a power
 * failure, its values may therefore be too low, but never too high.
 *
 * @param durable the highest index that is durably stored in the log or the snapshot, along with all earlier entries
 * @param committed the highest index that is known to be committed
 */
record Watermark(long durable, long committed) {
    static final String FILE = "watermark";
    static final Watermark NONE = new Watermark(0, 0);
    static final int BYTES = NONE.toRecord().length;

    /**
     * Reads the watermark file. Returns {@link #NONE} if an earlier version wrote no such file, or a power failure left
     * it partially written.
     */
    static Watermark read(ManagerFiles files) throws IOException {
        try {
            return WriteAheadLog.single(files, FILE, in -> new Watermark(in.int64(), in.int64()))
                    .orElse(NONE);
        } catch (CorruptLogException e) {
            return NONE; // The watermark can be derived from the log, and the next flush rewrites it.
        }
    }

    void write(ManagerFiles files) throws IOException {
        files.overwrite(FILE, toRecord());
    }

    private byte[] toRecord() {
        return WriteAheadLog.record(
                new ByteWriter().int64(durable).int64(committed).toBytes());
    }
}
