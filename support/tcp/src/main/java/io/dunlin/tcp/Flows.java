package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The base class for connectionless flows in a user-space network stack. Each flow exchanges packets with one remote
 * address and port. The protocol's header must start with the source and destination ports, as in UDP and SCTP. Not
 * thread-safe.
 */
public abstract sealed class Flows permits UdpStack, SctpRelay {
    /** The maximum number of unread bytes queued by all flows together. */
    private static final int MAX_QUEUED_BYTES = 1 << 24;

    /** The estimated heap memory used per flow, including the application's state for the flow, in bytes. */
    private static final int FLOW_MEMORY = 512;

    /**
     * The granularity, in bytes, at which queued datagrams are charged to the shared memory budget. This avoids
     * updating the shared counter for every datagram.
     */
    private static final int CHARGE_STEP = 1 << 16;

    final List<IpAddress> addresses;
    private final RandomGenerator random;
    private final FourTupleTable<UdpFlow> flows;
    private BufferBudget budget = BufferBudget.ofHeap();
    private int queuedBytes;
    private int charged;

    Flows(List<IpAddress> addresses, RandomGenerator random) {
        this.addresses = new ArrayList<>(addresses);
        this.random = random;
        this.flows = new FourTupleTable<>(UdpFlow::tuple, random.nextLong());
    }

    /**
     * Charges the memory used by flows and their queued datagrams to a shared memory budget instead of a private one.
     *
     * @throws IllegalStateException if a flow is open
     */
    public void chargeTo(BufferBudget shared) {
        if (!flows.isEmpty()) {
            throw new IllegalStateException("the budget must be set before the first flow is opened");
        }
        budget = shared;
    }

    /**
     * Opens a flow from one of the stack's local addresses to a remote address and port.
     *
     * @param changed called when a datagram arrives and when the flow is closed
     * @return the flow, or null if the stack has no address of that IP version or no port is free
     */
    public @Nullable UdpFlow connect(IpAddress target, int targetPort, Runnable changed) {
        for (IpAddress local : addresses) {
            if (local.isIpv4() == target.isIpv4()) {
                return openFrom(local, 0, target, targetPort, changed);
            }
        }
        return null;
    }

    /**
     * Opens a flow from an arbitrary source address, such as a proxied client's address. The flow receives replies from
     * the given remote address and port. The stack does not respond to any other packets sent to the source address.
     *
     * @param port the source port, or 0 for any free port
     * @param target the remote address, of the same IP version as {@code source}
     * @param changed called when a datagram arrives and when the flow is closed
     * @return the flow, or null if it already exists, no port is free or the memory budget is exhausted
     */
    public @Nullable UdpFlow openFrom(IpAddress source, int port, IpAddress target, int targetPort, Runnable changed) {
        if (source.isIpv4() != target.isIpv4()) {
            throw new IllegalArgumentException(
                    "source " + source + " and target " + target + " must have the same IP version");
        }
        FourTuple tuple =
                port == 0 ? findFreePort(source, target, targetPort) : new FourTuple(source, port, target, targetPort);
        if (tuple == null || flows.get(tuple) != null || !budget.tryReserveFlow(FLOW_MEMORY)) {
            return null;
        }
        var flow = new UdpFlow(this, tuple, changed);
        flows.add(flow);
        return flow;
    }

    private @Nullable FourTuple findFreePort(IpAddress source, IpAddress target, int targetPort) {
        int first = random.nextInt(EphemeralPorts.COUNT);
        for (int i = 0; i < EphemeralPorts.COUNT; i++) {
            var tuple = new FourTuple(
                    source, EphemeralPorts.FIRST + (first + i) % EphemeralPorts.COUNT, target, targetPort);
            if (flows.get(tuple) == null && !isBound(tuple.localPort())) {
                return tuple;
            }
        }
        return null;
    }

    void remove(UdpFlow flow) {
        flows.remove(flow);
        budget.release(FLOW_MEMORY);
        if (flows.isEmpty()) {
            charge(0);
        }
    }

    boolean hasCapacity(int more) {
        int needed = queuedBytes + more;
        return needed <= charged
                || needed <= MAX_QUEUED_BYTES && (queuedBytes == 0 || budget.hasBulk(needed - charged));
    }

    void countQueued(int more) {
        queuedBytes += more;
        if (queuedBytes > charged || queuedBytes < charged - 2 * CHARGE_STEP) {
            charge((queuedBytes / CHARGE_STEP + 1) * CHARGE_STEP);
        }
    }

    private void charge(int bytes) {
        budget.charge(0, bytes - charged);
        charged = bytes;
    }

    /** Returns whether a local port is already bound by a socket, and is therefore unavailable to flows. */
    abstract boolean isBound(int port);

    /** Sends a flow's datagram. Returns false if it is too long for an IP packet. */
    abstract boolean send(FourTuple tuple, ByteBuffer data);

    @Nullable
    UdpFlow flow(FourTuple tuple) {
        return flows.get(tuple);
    }

    /**
     * Delivers a packet's payload to the matching flow, or drops the payload if that flow's queue is full. Returns
     * false if no flow matches.
     */
    boolean take(Memory arrived, int sourcePort, int destinationPort, int data, int length) {
        UdpFlow flow = flows.isEmpty() ? null : flows.get(arrived, 0, sourcePort, destinationPort);
        if (flow != null && flow.hasCapacity(length)) {
            flow.enqueue(arrived.toArray(data, length));
        }
        return flow != null;
    }

    /** Replaces a local address. Its bound ports follow, and its flows are closed. */
    public void renumber(IpAddress from, IpAddress to) {
        addresses.replaceAll(each -> each.equals(from) ? to : each);
        flows.all().stream().filter(flow -> flow.tuple().local().equals(from)).forEach(UdpFlow::close);
    }

    void closeFlows() {
        flows.all().forEach(UdpFlow::close);
    }
}
