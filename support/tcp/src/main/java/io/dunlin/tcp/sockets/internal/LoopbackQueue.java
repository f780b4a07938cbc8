package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.Loopback;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import org.jspecify.annotations.Nullable;

/**
 * Queues the packets that a socket stack sends to itself over loopback. Delivery is deferred until the stack's lock is
 * about to be released, because the protocol code is not reentrant. Guarded by that lock.
 */
final class LoopbackQueue {
    private static final int MAX_PACKET = 65_535;
    private static final int CAPACITY = 4 << 16;

    /**
     * The queued packets, each preceded by its length. Allocated lazily, because most socket stacks never use loopback.
     */
    private @Nullable Memory packets;

    /**
     * A scratch buffer for the packet being delivered. The packet is copied here because the TCP and UDP stacks expect
     * it to start at offset 0.
     */
    private @Nullable Memory current;

    private int head;
    private int tail;

    /** Returns whether both addresses of the packet at {@code ip} are loopback addresses. */
    static boolean isLoopback(Memory memory, int ip) {
        return isLoopback(IpHeader.destinationHigh(memory, ip), IpHeader.destinationLow(memory, ip))
                && isLoopback(IpHeader.sourceHigh(memory, ip), IpHeader.sourceLow(memory, ip));
    }

    private static boolean isLoopback(long high, long low) {
        return high == 0 && (low == Loopback.IPV4.low() || low == Loopback.IPV6.low());
    }

    boolean isEmpty() {
        return head == tail;
    }

    /** Returns whether the queue can hold a maximum-size packet and still have space for ACKs. */
    boolean hasSpaceForData() {
        return tail <= CAPACITY - 2 * MAX_PACKET;
    }

    /** Copies a packet into the queue. The packet is dropped if the queue is full. */
    void add(Memory memory, int ip, int bytes) {
        if (packets == null) {
            packets = Memory.of(new byte[CAPACITY]);
            current = Memory.of(new byte[MAX_PACKET]);
        }
        if (tail + Integer.BYTES + bytes <= CAPACITY) {
            packets.i32(tail, bytes);
            memory.copyTo(packets, ip, tail + Integer.BYTES, bytes);
            tail += Integer.BYTES + bytes;
        }
    }

    /** Delivers all queued packets, including any replies that are queued during delivery. */
    void deliverTo(PacketInput input) {
        while (!isEmpty() && packets != null && current != null) {
            int bytes = packets.i32(head);
            packets.copyTo(current, head + Integer.BYTES, 0, bytes);
            head += Integer.BYTES + bytes;
            if (isEmpty()) {
                head = 0;
                tail = 0;
            }
            input.take(current, bytes);
        }
    }
}
