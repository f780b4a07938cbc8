package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import java.util.Optional;

/**
 * A node's report that the holder of an endpoint name has failed, and that another endpoint has the name meanwhile. The row's
 * {@linkplain RowKey key} contains the name in lower case. The value is:
 * <pre>
 * version (1) │ successor (6) │ failed (6)
 * </pre>
 *
 * <p>Later versions may append fields, which this version skips.
 *
 * @param successor the {@linkplain EndpointRecord#since age} of the endpoint that has the name
 * @param failed the age of the oldest failed endpoint, which would regain the name if it returned
 */
public record SuccessionRecord(long successor, long failed) {
    public static final String TABLE = "succession";

    private static final int VERSION = 1;

    public Bytes encode() {
        return new RecordWriter()
                .number(VERSION, 1)
                .number(successor, EndpointRecord.SINCE_BYTES)
                .number(failed, EndpointRecord.SINCE_BYTES)
                .bytes();
    }

    /** Decodes an untrusted value. Returns empty if it is malformed. */
    public static Optional<SuccessionRecord> decode(Bytes value) {
        var in = new RecordReader(value);
        long version = in.number(1);
        var record = new SuccessionRecord(in.number(EndpointRecord.SINCE_BYTES), in.number(EndpointRecord.SINCE_BYTES));
        return in.isMalformed() || version < VERSION || record.failed() > record.successor()
                ? Optional.empty()
                : Optional.of(record);
    }
}
