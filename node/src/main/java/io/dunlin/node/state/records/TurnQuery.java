package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the turn to change a service's policy, or ends it. Later versions may append fields.
 * <pre>
 * VNI (3) │ service: length (1), name │ ID (6) │ is end (1) │ has revision (1) │ revision: time (6), writer: length (1), name
 * </pre>
 *
 * @param id distinguishes the turns of one node
 * @param revision the revision that the sender knows, or null if it knows none
 */
public record TurnQuery(
        int vni,
        String service,
        long id,
        boolean isEnd,
        @Nullable Revision revision) {
    private static final int VNI_BYTES = 3;
    private static final int ID_BYTES = 6;

    /** The exclusive upper bound of an ID. */
    public static final long MAX_ID = 1L << Byte.SIZE * ID_BYTES;

    public Bytes encode() {
        var out = new RecordWriter()
                .number(vni, VNI_BYTES)
                .string(service)
                .number(id, ID_BYTES)
                .flag(isEnd)
                .flag(revision != null);
        return (revision == null ? out : revision.write(out)).bytes();
    }

    /** Returns empty if the bytes are malformed. */
    public static Optional<TurnQuery> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        var query = new TurnQuery(
                (int) in.number(VNI_BYTES),
                in.string(),
                in.number(ID_BYTES),
                in.flag(),
                in.flag() ? Revision.read(in) : null);
        return in.isMalformed() ? Optional.empty() : Optional.of(query);
    }
}
