package io.dunlin.node.diagnosis.explain;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import java.util.Optional;

/**
 * What a node says about one of its published ports. Like a {@link BackendAnswer}, it holds no free text.
 *
 * @param service the service's name, or empty if the node has no such port in a network of the asking node
 * @param target the service's port
 * @param isListening whether the host port is open. It is closed while no backend can serve it
 * @param outcome the result of the node's own attempt to reach the service
 */
record PortAnswer(
        int vni, String service, int target, boolean isHostMode, boolean isListening, Attempt.Outcome outcome) {
    static final PortAnswer NONE = new PortAnswer(0, "", 0, false, false, Attempt.Outcome.SKIPPED);

    boolean isPublished() {
        return !service.isEmpty();
    }

    @SuppressWarnings("EnumOrdinal") // MessagesTest pins the codes.
    Bytes encode() {
        return new RecordWriter()
                .number(vni, Query.VNI_BYTES)
                .string(service)
                .number(target, Short.BYTES)
                .number(isHostMode ? 1 : 0, 1)
                .number(isListening ? 1 : 0, 1)
                .number(outcome.ordinal(), 1)
                .bytes();
    }

    static Optional<PortAnswer> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        var answer = new PortAnswer(
                (int) in.number(Query.VNI_BYTES),
                in.string(),
                (int) in.number(Short.BYTES),
                in.number(1) != 0,
                in.number(1) != 0,
                Query.readConstant(in, Attempt.Outcome.values()));
        boolean isValid = answer.equals(NONE) || (LegalName.isLegal(answer.service) && answer.target != 0);
        return isValid && !in.isMalformed() ? Optional.of(answer) : Optional.empty();
    }
}
