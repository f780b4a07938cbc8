package io.dunlin.node.diagnosis.explain;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * A query on the topic {@code EXPLAIN}. Queries and answers are untrusted. Later versions may append fields, so
 * trailing bytes are ignored.
 */
sealed interface Query {
    int BACKEND = 1;
    int PUBLISHED_PORT = 2;
    int VNI_BYTES = 3;

    /** Asks what happens to a flow at the backend's node. The answer is a {@link BackendAnswer}. */
    record OfBackend(int vni, IpAddress source, IpAddress backend, Port port) implements Query {}

    /** Asks about a published port of the node. The answer is a {@link PortAnswer}. */
    record OfPublishedPort(Port port) implements Query {}

    default Bytes encode() {
        var out = new RecordWriter();
        return switch (this) {
            case OfBackend query ->
                query.port()
                        .writeTo(out.number(BACKEND, 1))
                        .number(query.vni(), VNI_BYTES)
                        .addresses(List.of(query.source(), query.backend()))
                        .bytes();
            case OfPublishedPort query ->
                query.port().writeTo(out.number(PUBLISHED_PORT, 1)).bytes();
        };
    }

    static Optional<Query> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        long kind = in.number(1);
        Port port = Port.read(in);
        if (kind == PUBLISHED_PORT && !in.isMalformed()) {
            return Optional.of(new OfPublishedPort(port));
        }
        int vni = (int) in.number(VNI_BYTES);
        List<IpAddress> ends = in.addresses(2, 2);
        return kind != BACKEND || in.isMalformed()
                ? Optional.empty()
                : Optional.of(new OfBackend(vni, ends.get(0), ends.get(1), port));
    }

    /** Reads a constant of an answer from its one-byte position. */
    static <E extends Enum<E>> E readConstant(RecordReader in, E[] constants) {
        int code = (int) in.number(1);
        if (code >= constants.length) {
            in.markMalformed();
            return constants[0];
        }
        return constants[code];
    }
}
