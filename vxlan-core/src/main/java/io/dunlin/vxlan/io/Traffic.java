package io.dunlin.vxlan.io;

/**
 * A snapshot of a workload's traffic counters. A GSO or GRO packet counts as one packet.
 *
 * @param sentPackets the number of packets sent by the workload, including any that were dropped later
 * @param sentBytes the number of bytes sent, including IP headers
 * @param receivedPackets the number of packets delivered to the workload's device
 * @param receivedBytes the number of bytes delivered, including IP headers
 */
public record Traffic(long sentPackets, long sentBytes, long receivedPackets, long receivedBytes) {
    public static final Traffic NONE = new Traffic(0, 0, 0, 0);

    /** Returns the sum of this snapshot and another. */
    public Traffic plus(Traffic other) {
        return new Traffic(
                sentPackets + other.sentPackets,
                sentBytes + other.sentBytes,
                receivedPackets + other.receivedPackets,
                receivedBytes + other.receivedBytes);
    }
}
