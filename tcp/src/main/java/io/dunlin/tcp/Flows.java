package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The flows of a host with one port of another host each, of a protocol whose packets begin with their ports. One thread at a time. */
public abstract sealed class Flows permits UdpStack, SctpRelay {
    /** What all flows together keep for programs that do not read, in bytes. */
    private static final int MOST_WAITING = 1 << 24;

    /** The heap that a flow and its owner's state take, in bytes. */
    private static final int FLOW_MEMORY = 512;

    /** Queued datagrams are charged in steps of this many bytes, so that the shared budget is not written for each of them. */
    private static final int CHARGE_STEP = 1 << 16;

    final List<IpAddress> addresses;
    private final RandomGenerator random;
    private final EndsTable<UdpFlow> flows;
    private BufferBudget budget = BufferBudget.ofHeap();
    private int waiting;
    private int charged;

    Flows(List<IpAddress> addresses, RandomGenerator random) {
        this.addresses = List.copyOf(addresses);
        this.random = random;
        this.flows = new EndsTable<>(UdpFlow::ends, random.nextLong());
    }

    /**
     * Charges flows and their queued datagrams to a shared budget instead of a private one.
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
     * Begins a flow from an address of the host's own to one port of another host.
     *
     * @param changed runs whenever something has arrived, and at the end
     * @return null if the host has no address of that IP version, or no port is free
     */
    public @Nullable UdpFlow connect(IpAddress target, int targetPort, Runnable changed) {
        for (IpAddress own : addresses) {
            if (own.isIpv4() == target.isIpv4()) {
                return openFrom(own, 0, target, targetPort, changed);
            }
        }
        return null;
    }

    /**
     * Begins a flow from any address, such as that of somebody whom this host speaks for, to one port of another host. What comes back from there to that address and port is the flow's; what
     * else comes for the address is not answered.
     *
     * @param port 0: any that is free
     * @param target of the same IP version as {@code source}
     * @param changed runs whenever something has arrived, and at the end
     * @return null if there is such a flow already, no port is free, or the budget has no room
     */
    public @Nullable UdpFlow openFrom(IpAddress source, int port, IpAddress target, int targetPort, Runnable changed) {
        if (source.isIpv4() != target.isIpv4()) {
            throw new IllegalArgumentException("no datagram goes from " + source + " to " + target);
        }
        Ends ends = port == 0 ? free(source, target, targetPort) : new Ends(source, port, target, targetPort);
        if (ends == null || flows.get(ends) != null || !budget.tryReserveFlow(FLOW_MEMORY)) {
            return null;
        }
        var flow = new UdpFlow(this, ends, changed);
        flows.add(flow);
        return flow;
    }

    private @Nullable Ends free(IpAddress source, IpAddress target, int targetPort) {
        int first = random.nextInt(Ports.COUNT);
        for (int i = 0; i < Ports.COUNT; i++) {
            var ends = new Ends(source, Ports.FIRST + (first + i) % Ports.COUNT, target, targetPort);
            if (flows.get(ends) == null && !isTaken(ends.localPort())) {
                return ends;
            }
        }
        return null;
    }

    void forget(UdpFlow flow) {
        flows.remove(flow);
        budget.release(FLOW_MEMORY);
        if (flows.isEmpty()) {
            charge(0);
        }
    }

    boolean hasRoom(int more) {
        int needed = waiting + more;
        return needed <= charged || needed <= MOST_WAITING && (waiting == 0 || budget.hasBulk(needed - charged));
    }

    void countWaiting(int more) {
        waiting += more;
        if (waiting > charged || waiting < charged - 2 * CHARGE_STEP) {
            charge((waiting / CHARGE_STEP + 1) * CHARGE_STEP);
        }
    }

    private void charge(int bytes) {
        budget.charge(0, bytes - charged);
        charged = bytes;
    }

    /** Whether something other than a flow has a port. */
    abstract boolean isTaken(int port);

    /** Sends what a flow's program has written. Returns false if no packet can carry it. */
    abstract boolean send(Ends ends, ByteBuffer data);

    @Nullable
    UdpFlow flow(Ends ends) {
        return flows.get(ends);
    }

    /** Hands a packet's data to its flow, which loses it if it has no room. Returns false if there is no such flow. */
    boolean take(Memory arrived, int sourcePort, int destinationPort, int data, int length) {
        UdpFlow flow = flows.isEmpty() ? null : flows.get(arrived, 0, sourcePort, destinationPort);
        if (flow != null && flow.hasRoom(length)) {
            flow.take(arrived.toArray(data, length));
        }
        return flow != null;
    }

    void closeFlows() {
        flows.all().forEach(UdpFlow::close);
    }
}
