package io.dunlin.node.packet.flows;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The wire format of a node's table.
 * <pre>
 * answer: gaps (1) │ age of the table (5) │ count (2) │ flows │ unless there are none: count (2), copies
 * flow:   network │ caller │ target │ protocol (1) │ port (2) │ verdict (1) │ drop reason + 1 (1) │ answered (1)
 *         │ calls (5) │ age of the first call (5) │ age of the latest call (5)
 * party:  index (2) │ if the index is new: endpoint │ node │ count (1), services │ address │ trust (1)
 * copies: index of a flow (2) │ its redispatched calls (5)
 * </pre>
 *
 * <p>Ages are in milliseconds, so the nodes' clocks need not agree. A reader skips what follows the fields that it knows.
 */
final class FlowAnswer {
    static final int HEADER_BYTES = 8;

    private static final int NUMBER_BYTES = 5;
    private static final long MAX_NUMBER = (1L << Byte.SIZE * NUMBER_BYTES) - 1;
    private static final int MAX_SERVICES = 16;
    private static final int TRUSTED = 1;
    private static final int NAME_TRUSTED = 2;
    private static final List<FlowVerdict> VERDICTS = List.of(FlowVerdict.values());
    private static final List<DropReason> REASONS = List.of(DropReason.values());

    /** If not all flows fit, those that only repeat what the target's node reports are left out first. */
    private static final Comparator<Flow> BY_VALUE = Comparator.<Flow, Boolean>comparing(
                    flow -> flow.verdict() == FlowVerdict.SENT)
            .thenComparing(Flow::last, Comparator.reverseOrder());

    private FlowAnswer() {}

    /** Encodes as many flows as fit into a size of at least {@link #HEADER_BYTES}. */
    static Bytes encode(TableSnapshot table, int maxBytes, Instant now) {
        var parties = new HashMap<FlowParty, Integer>();
        var body = new RecordWriter();
        var copies = new RecordWriter();
        int size = HEADER_BYTES;
        int count = 0;
        int copied = 0;
        for (Flow flow : table.flows().stream().sorted(BY_VALUE).toList()) {
            Bytes next = encode(flow, parties, now);
            size += next.array().length;
            if (flow.redispatched() > 0) {
                size += (copied == 0 ? 2 : 0) + 2 + NUMBER_BYTES;
            }
            if (size > maxBytes) {
                break;
            }
            body.raw(next);
            if (flow.redispatched() > 0) {
                copies.number(count, 2).number(Math.min(flow.redispatched(), MAX_NUMBER), NUMBER_BYTES);
                copied++;
            }
            count++;
        }
        if (copied > 0) {
            body.number(copied, 2).raw(copies.bytes());
        }
        Set<Gap> gaps = count < table.flows().size() ? table.with(Gap.TRUNCATED).gaps() : table.gaps();
        return new RecordWriter()
                .number(gaps.stream().mapToInt(FlowAnswer::bit).sum(), 1)
                .number(age(table.since(), now), NUMBER_BYTES)
                .number(count, 2)
                .raw(body.bytes())
                .bytes();
    }

    private static Bytes encode(Flow flow, Map<FlowParty, Integer> parties, Instant now) {
        var out = new RecordWriter().string(flow.network());
        write(out, flow.caller(), parties);
        write(out, flow.target(), parties);
        return out.number(flow.protocol(), 1)
                .number(flow.port(), 2)
                .number(VERDICTS.indexOf(flow.verdict()), 1)
                .number(flow.dropReason().map(REASONS::indexOf).orElse(-1) + 1L, 1)
                .number(flow.isAnswered() ? 1 : 0, 1)
                .number(Math.min(flow.count(), MAX_NUMBER), NUMBER_BYTES)
                .number(age(flow.first(), now), NUMBER_BYTES)
                .number(age(flow.last(), now), NUMBER_BYTES)
                .bytes();
    }

    private static void write(RecordWriter out, FlowParty party, Map<FlowParty, Integer> known) {
        Integer index = known.putIfAbsent(party, known.size());
        out.number(index != null ? index : known.size() - 1, 2);
        if (index == null) {
            List<String> services =
                    party.services().stream().limit(MAX_SERVICES).toList();
            out.string(party.endpoint()).string(party.node()).number(services.size(), 1);
            services.forEach(out::string);
            out.addresses(List.of(party.address()))
                    .number((party.isTrusted() ? TRUSTED : 0) | (party.isNameTrusted() ? NAME_TRUSTED : 0), 1);
        }
    }

    @SuppressWarnings("EnumOrdinal") // Constants are only appended.
    private static int bit(Gap gap) {
        return 1 << gap.ordinal();
    }

    private static long age(Instant time, Instant now) {
        return Math.clamp(Duration.between(time, now).toMillis(), 0, MAX_NUMBER);
    }

    /**
     * Decodes a node's untrusted answer, and leaves out the flows that the node cannot have seen.
     *
     * @param now the time at which the answer arrived
     * @return empty if the answer is malformed
     */
    static Optional<TableSnapshot> decode(String node, Bytes bytes, Instant now) {
        var in = new RecordReader(bytes);
        long bits = in.number(1);
        Set<Gap> gaps = EnumSet.allOf(Gap.class);
        gaps.removeIf(gap -> (bits & bit(gap)) == 0);
        Instant since = now.minusMillis(in.number(NUMBER_BYTES));
        long count = in.number(2);
        var parties = new ArrayList<FlowParty>();
        var flows = new ArrayList<Flow>();
        while (flows.size() < count && !in.isMalformed()) {
            flows.add(readFlow(in, node, parties, now));
        }
        readCopies(in, flows);
        return in.isMalformed()
                ? Optional.empty()
                : Optional.of(new TableSnapshot(node, flows, since, gaps).only(FlowAnswer::involvesItsNode));
    }

    private static void readCopies(RecordReader in, List<Flow> flows) {
        for (long left = in.isAtEnd() ? 0 : in.number(2); left > 0 && !in.isMalformed(); left--) {
            int index = (int) in.number(2);
            if (index < flows.size()) {
                flows.set(index, flows.get(index).withRedispatched(in.number(NUMBER_BYTES)));
            } else {
                in.markMalformed();
            }
        }
    }

    private static boolean involvesItsNode(Flow flow) {
        boolean isAtTarget = flow.target().node().equals(flow.node());
        boolean mayBeAtCaller = flow.caller().node().equals(flow.node())
                || flow.caller().endpoint().isEmpty();
        return switch (flow.verdict()) {
            case ALLOWED, AUDITED -> isAtTarget;
            default -> isAtTarget || mayBeAtCaller;
        };
    }

    private static Flow readFlow(RecordReader in, String node, List<FlowParty> parties, Instant now) {
        String network = name(in, false);
        FlowParty caller = readParty(in, parties);
        FlowParty target = readParty(in, parties);
        int protocol = (int) in.number(1);
        if (protocol != IpProtocol.TCP && protocol != IpProtocol.UDP && protocol != IpProtocol.SCTP) {
            in.markMalformed();
        }
        int port = (int) in.number(2);
        // A later version may have more verdicts and reasons.
        FlowVerdict verdict = at(VERDICTS, in.number(1)).orElse(FlowVerdict.DROPPED);
        Optional<DropReason> reason = at(REASONS, in.number(1) - 1);
        boolean isAnswered = in.number(1) != 0;
        long calls = in.number(NUMBER_BYTES);
        Instant first = now.minusMillis(in.number(NUMBER_BYTES));
        Instant last = now.minusMillis(in.number(NUMBER_BYTES));
        return new Flow(
                node,
                network,
                caller,
                target,
                protocol,
                port,
                verdict,
                reason,
                calls,
                0,
                isAnswered,
                false,
                first,
                last);
    }

    private static FlowParty readParty(RecordReader in, List<FlowParty> known) {
        int index = (int) in.number(2);
        if (index < known.size()) {
            return known.get(index);
        }
        String endpoint = name(in, true);
        String node = name(in, true);
        long count = in.number(1);
        if (index > known.size() || count > MAX_SERVICES) {
            in.markMalformed();
        }
        var services = new ArrayList<String>();
        while (services.size() < count && !in.isMalformed()) {
            services.add(name(in, false));
        }
        IpAddress address = in.addresses(1).stream().findFirst().orElse(IpAddress.ofIpv4(0));
        long trust = in.number(1);
        known.add(new FlowParty(
                endpoint, node, List.copyOf(services), address, (trust & TRUSTED) != 0, (trust & NAME_TRUSTED) != 0));
        return known.getLast();
    }

    private static String name(RecordReader in, boolean mayBeEmpty) {
        String name = in.string();
        if (!LegalName.isLegal(name) && !(mayBeEmpty && name.isEmpty())) {
            in.markMalformed();
        }
        return name;
    }

    private static <T> Optional<T> at(List<T> constants, long index) {
        return index >= 0 && index < constants.size() ? Optional.of(constants.get((int) index)) : Optional.empty();
    }
}
