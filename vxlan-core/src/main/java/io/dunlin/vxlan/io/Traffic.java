package io.dunlin.vxlan.io;

/**
 * A snapshot of a workload's traffic counters. Bytes include IP headers, and a GSO or GRO packet counts as one packet.
 * Packets that the workload's node has dropped are not counted.
 *
 * <p>Outside traffic is that of the egress gateway, and that with clients of published ports that keep their address. The
 * rest is inside the network. The gateway counts each datagram as one packet, when the host's socket takes it.
 *
 * @param sentPackets the number of the workload's packets that were forwarded or answered
 * @param sentBytes the number of bytes in them
 * @param receivedPackets the number of packets delivered to the workload's device
 * @param receivedBytes the number of bytes in them
 * @param outsideSentBytes the part of {@code sentBytes} that left the network
 * @param outsideReceivedBytes the part of {@code receivedBytes} that came from outside the network
 */
public record Traffic(
        long sentPackets,
        long sentBytes,
        long receivedPackets,
        long receivedBytes,
        long outsideSentBytes,
        long outsideReceivedBytes) {
    public static final Traffic NONE = new Traffic(0, 0, 0, 0, 0, 0);

    /** Returns the sum of this snapshot and another. */
    public Traffic plus(Traffic other) {
        return new Traffic(
                sentPackets + other.sentPackets,
                sentBytes + other.sentBytes,
                receivedPackets + other.receivedPackets,
                receivedBytes + other.receivedBytes,
                outsideSentBytes + other.outsideSentBytes,
                outsideReceivedBytes + other.outsideReceivedBytes);
    }

    /** Returns the byte counters as text for a log. */
    @Override
    public String toString() {
        return "sent " + sentBytes + " bytes (" + outsideSentBytes + " outside), received " + receivedBytes + " ("
                + outsideReceivedBytes + " outside)";
    }
}
