package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.ByteWriter;
import java.io.IOException;

/**
 * The content of the file {@value #FILE}: how far the log reaches. A log that was cut at a record boundary looks complete, so this is kept apart from it. It is
 * overwritten in place after the log is durable, without a sync of its own: after a power failure it may be too low, but never too high.
 *
 * @param durable the log and the snapshot hold all entries up to this index
 * @param committed the entries up to this index are known to be committed
 */
record Watermark(long durable, long committed) {
    static final String FILE = "watermark";
    static final Watermark NONE = new Watermark(0, 0);
    static final int BYTES = NONE.toRecord().length;

    /** Returns {@link #NONE} for the files of a version that kept no watermark, and for one that a power failure has torn. */
    static Watermark read(ManagerFiles files) throws IOException {
        try {
            return WriteAheadLog.single(files, FILE, in -> new Watermark(in.number(), in.number()))
                    .orElse(NONE);
        } catch (DamagedLog e) {
            return NONE; // It holds nothing that the log does not, and the next flush writes it again.
        }
    }

    void write(ManagerFiles files) throws IOException {
        files.overwrite(FILE, toRecord());
    }

    private byte[] toRecord() {
        return WriteAheadLog.record(
                new ByteWriter().number(durable).number(committed).toBytes());
    }
}
