package io.dunlin.vxlan.io.linux;

import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;

/**
 * The sockets that all workers of a node send from, each with a port of its own. Any thread; Linux sends on a UDP socket without taking its lock.
 *
 * <p>A flow's port must not depend on its worker. The port chooses the worker at the other node, and a TUN device hands a flow's answers to the queue that its last packet was written to
 * ({@code tun_flow_update} in drivers/net/tun.c). Two nodes with ports for each worker can so chase a flow from worker to worker for ever, and its packets overtake each other.
 */
final class SendingSockets {

    private final int[] descriptors;
    private final PortSpread spread;
    private int holders = 1;

    private SendingSockets(int[] descriptors, int workers) {
        this.descriptors = descriptors;
        this.spread = new PortSpread(descriptors.length, workers);
    }

    /**
     * Opens all of them, or none. The caller holds them.
     *
     * @param count a power of two
     */
    static SendingSockets open(IpAddress address, int count, int workers) throws LinuxException {
        var state = new CallState();
        var ports = new SourcePorts();
        var descriptors = new int[count];
        int opened = 0;
        try {
            for (; opened < count; opened++) {
                descriptors[opened] = UdpDescriptors.openSending(state, address, ports);
            }
            return new SendingSockets(descriptors, workers);
        } catch (Throwable t) {
            Arrays.stream(descriptors, 0, opened).forEach(FileCalls::close);
            throw t;
        }
    }

    int descriptor(int socket) {
        return descriptors[socket];
    }

    PortSpread spread() {
        return spread;
    }

    /** Keeps them open until one more {@link #release}. */
    synchronized void hold() {
        holders++;
    }

    /** Closes them if the caller was the last to hold them. */
    synchronized void release() {
        if (--holders == 0) {
            Arrays.stream(descriptors).forEach(FileCalls::close);
            Arrays.fill(descriptors, Pollable.NO_DESCRIPTOR);
        }
    }
}
