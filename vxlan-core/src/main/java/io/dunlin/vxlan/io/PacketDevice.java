package io.dunlin.vxlan.io;

import io.dunlin.vxlan.packet.PacketBatch;
import java.io.IOException;

/**
 * A layer-3 network device that carries IPv4 and IPv6 packets without a link-layer header. Only one worker thread calls
 * {@link #receive}. Several workers may call {@link #send} on a {@link MemoryDevice}, but a TUN device needs a queue
 * for each worker. Neither method blocks.
 */
public interface PacketDevice extends Pollable, AutoCloseable {
    /** Returns the device's human-readable name: an interface name, or a name chosen by the embedding application. */
    String name();

    /**
     * Appends packets sent by the workload to the batch until none are left or the batch is full. They may include GSO
     * packets and partial checksums; {@link io.dunlin.vxlan.Segmenter#check} must validate that metadata.
     *
     * @return the number of packets appended
     * @throws IOException if the device no longer exists
     */
    int receive(PacketBatch batch) throws IOException;

    /**
     * Returns whether the device accepts GSO packets of the given transport protocol (TCP or UDP). If not, they are
     * {@linkplain PacketBatch#cut segmented} first.
     */
    boolean takesSuperPackets(int protocol);

    /**
     * Returns whether the device accepts packets with a {@linkplain PacketBatch#isChecksumPartial partial checksum}.
     */
    boolean takesPartialChecksums();

    /**
     * Delivers packets {@code from} (inclusive) to {@code to} (exclusive) to the workload, skipping dropped packets. A
     * {@linkplain PacketBatch#isCut segmented} packet is delivered as individual segments, and a
     * {@linkplain PacketBatch#isPart coalesced segment} is delivered as part of its GRO packet. Packets that the device
     * rejects are marked as dropped ({@code DEVICE_FULL}, {@code DEVICE_DOWN}, {@code DEVICE_REFUSED}).
     */
    void send(PacketBatch batch, int from, int to);

    /**
     * Returns the number of device queues. On a multiqueue device, each worker thread has its own queue, and each flow
     * stays on one queue. On a single-queue device, all workers share the queue.
     */
    default int queues() {
        return 1;
    }

    /** Returns the queue for worker {@code number}. If the device has several queues, only that worker may use it. */
    default PacketDevice queue(int number) {
        return this;
    }

    /**
     * Adds to this queue's counters of sent traffic. The caller of {@link #receive} does so for the packets that it has not
     * dropped. May be called on any thread.
     *
     * @param outsideBytes the part of {@code bytes} that has left the network
     * @since 0.8.0
     */
    default void countSent(long packets, long bytes, long outsideBytes) {}

    /** Returns this queue's traffic counters, accumulated since the device was opened. Thread-safe. */
    default Traffic traffic() {
        return Traffic.NONE;
    }

    /** Closes the device and all its queues. The worker must have stopped using it. Idempotent. */
    @Override
    void close();
}
