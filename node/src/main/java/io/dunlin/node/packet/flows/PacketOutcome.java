package io.dunlin.node.packet.flows;

import io.dunlin.node.FlowVerdict;
import io.dunlin.node.RecentFlow.Party;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * What became of a traced packet, up to the point at which it is handed to a device or socket.
 *
 * @param reason the reason why it was dropped, or replaced with a RST or an ICMP error
 * @param explanation that reason in words, or an empty string
 */
public record PacketOutcome(
        Party source,
        Party destination,
        FlowVerdict verdict,
        @Nullable DropReason reason,
        String explanation) {
    private static final Party NOBODY = FlowParty.of(null, null, IpAddress.ofIpv4(0));

    /** The outcome of a packet that is not a valid IP packet of a workload. */
    public static final PacketOutcome UNKNOWN = new PacketOutcome(NOBODY, NOBODY, FlowVerdict.ALLOWED, null, "");
}
