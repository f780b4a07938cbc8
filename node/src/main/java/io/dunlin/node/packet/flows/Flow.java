package io.dunlin.node.packet.flows;

import io.dunlin.node.AccessRule;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.RecentFlow;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpProtocol;
import java.time.Instant;
import java.util.Optional;

/** A copy of a {@link FlowRow}, with names and wall-clock times. */
record Flow(
        String node,
        String network,
        FlowParty caller,
        FlowParty target,
        int protocol,
        int port,
        FlowVerdict verdict,
        Optional<DropReason> dropReason,
        long count,
        long redispatched,
        boolean isAnswered,
        boolean isScan,
        Instant first,
        Instant last)
        implements RecentFlow {
    /** The port of a flow that sums up the ports for which its caller and target have no further rows. */
    static final int MANY_PORTS = 0;

    @Override
    public Optional<AccessRule> rule() {
        return caller.ruleSource()
                .filter(_ -> port != MANY_PORTS)
                .map(source -> AccessRule.parse(source + ":" + port + "/" + protocolName(protocol)));
    }

    static String protocolName(int protocol) {
        return switch (protocol) {
            case IpProtocol.TCP -> "tcp";
            case IpProtocol.UDP -> "udp";
            case IpProtocol.SCTP -> "sctp";
            default -> "protocol " + protocol;
        };
    }

    /** Returns this flow as part of a scan. Ports that did not answer are of no interest, so they lose their number. */
    Flow asScan() {
        return with(isAnswered ? port : MANY_PORTS, count, redispatched, true, first, last);
    }

    /** Returns this flow with the calls of another one added. */
    Flow plus(Flow other) {
        return with(
                port,
                count + other.count,
                redispatched + other.redispatched,
                isScan,
                first.isBefore(other.first) ? first : other.first,
                last.isAfter(other.last) ? last : other.last);
    }

    Flow withRedispatched(long calls) {
        return with(port, count, calls, isScan, first, last);
    }

    private Flow with(int newPort, long calls, long copies, boolean scan, Instant from, Instant to) {
        return new Flow(
                node,
                network,
                caller,
                target,
                protocol,
                newPort,
                verdict,
                dropReason,
                calls,
                copies,
                isAnswered,
                scan,
                from,
                to);
    }
}
