package io.dunlin.node.diagnosis.explain;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessRule;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.node.syntax.StoredRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a backend's node says about a flow. It holds no free text, so a hostile node cannot put words into a report.
 *
 * @param rule the rule that allows the flow, if there is one
 * @param otherPorts some further ports on which the backend listens, and which the source may use
 * @param counts the node's encrypted traffic with the asking node, or zeros if the network is not encrypted
 */
record BackendAnswer(
        Access access, @Nullable AccessRule rule, Listener listener, List<Integer> otherPorts, EspCounts counts) {
    static final int MAX_OTHER_PORTS = 8;

    /** What the rules do with the flow. The position of a constant is its code on the wire. */
    enum Access {
        /** No rules apply. */
        OPEN,
        ALLOWED,
        AUDITED,
        DENIED,
        ISOLATED
    }

    /** What listens on the port. The position of a constant is its code on the wire. */
    enum Listener {
        /** The node cannot see the workload's sockets, or may not tell. */
        UNKNOWN,
        LISTENING,
        LOOPBACK,
        OTHER_ADDRESS,
        NONE
    }

    @SuppressWarnings("EnumOrdinal") // MessagesTest pins the codes.
    Bytes encode() {
        RecordWriter out = new RecordWriter()
                .number(access.ordinal(), 1)
                .string(rule == null ? "" : rule.toString())
                .number(listener.ordinal(), 1)
                .number(counts.sent(), Short.BYTES)
                .number(counts.received(), Short.BYTES)
                .number(counts.dropped(), Short.BYTES)
                .number(otherPorts.size(), 1);
        otherPorts.forEach(port -> out.number(port, Short.BYTES));
        return out.bytes();
    }

    static Optional<BackendAnswer> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        Access access = Query.readConstant(in, Access.values());
        AccessRule rule = parseRule(in.string());
        Listener listener = Query.readConstant(in, Listener.values());
        var counts = new EspCounts(in.number(Short.BYTES), in.number(Short.BYTES), in.number(Short.BYTES));
        long count = in.number(1);
        if (count > MAX_OTHER_PORTS) {
            return Optional.empty();
        }
        var ports = new ArrayList<Integer>();
        for (int i = 0; i < count; i++) {
            ports.add((int) in.number(Short.BYTES));
        }
        return in.isMalformed()
                ? Optional.empty()
                : Optional.of(new BackendAnswer(access, rule, listener, List.copyOf(ports), counts));
    }

    private static @Nullable AccessRule parseRule(String text) {
        try {
            return text.isEmpty() ? null : StoredRule.parse(text);
        } catch (IllegalArgumentException _) {
            return null; // A later version may have more kinds of rules.
        }
    }
}
