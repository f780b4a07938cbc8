package io.dunlin.node.packet.path;

import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetSocketAddress;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps the {@linkplain io.dunlin.vxlan.wire.internal.StandInAddress stand-in address} of each peer that can be reached directly
 * to its underlay address and port, and back. One thread at a time replaces the mapping; workers read an immutable
 * snapshot once per batch.
 */
public final class StandIns {
    /** The port of an entry whose peer listens on the cluster's port, and may send from any other. */
    static final int CLUSTER_PORT = 0;

    /** The current mapping, or null if it is empty. */
    private volatile @Nullable Snapshot snapshot;

    /** A peer's stand-in address, and the underlay address and port on which the peer listens. */
    record Entry(IpAddress standIn, IpAddress address, int port) {}

    /** An immutable mapping. Lookups do not allocate. */
    record Snapshot(AddressMap<Entry> byStandIn, AddressMap<Entry> byListener, BitSet ports) {
        static final Snapshot EMPTY = new Snapshot(AddressMap.empty(), AddressMap.empty(), new BitSet());

        @Nullable
        Entry ofStandIn(long high, long low) {
            return byStandIn.get(0, high, low);
        }

        @Nullable
        Entry ofListener(long high, long low, int port) {
            return byListener.get(port, high, low);
        }

        /** Returns the peer that sends from this address and source port. */
        @Nullable
        Entry ofSource(long high, long low, int port) {
            Entry onFreePort = ports.get(port) ? ofListener(high, low, port) : null;
            return onFreePort != null ? onFreePort : ofListener(high, low, CLUSTER_PORT);
        }
    }

    /** Returns the current mapping, or null if it is empty. */
    @Nullable
    Snapshot snapshot() {
        return snapshot;
    }

    /**
     * Replaces the mapping.
     *
     * @param listeners the address and port of each stand-in address, with 0 for the cluster's port. Packets from a
     *     listener that several have are attributed to the first
     */
    public void replace(Map<IpAddress, InetSocketAddress> listeners) {
        AddressMap.Edit<Entry> byStandIn = Snapshot.EMPTY.byStandIn().edit();
        AddressMap.Edit<Entry> byListener = Snapshot.EMPTY.byListener().edit();
        var ports = new BitSet();
        var taken = new HashSet<InetSocketAddress>();
        listeners.forEach((standIn, listener) -> {
            var entry = new Entry(standIn, IpAddress.of(listener.getAddress()), listener.getPort());
            byStandIn.put(0, standIn.high(), standIn.low(), entry);
            if (taken.add(listener)) {
                byListener.put(
                        entry.port(), entry.address().high(), entry.address().low(), entry);
            }
            ports.set(entry.port(), entry.port() != CLUSTER_PORT);
        });
        snapshot = listeners.isEmpty() ? null : new Snapshot(byStandIn.commit(), byListener.commit(), ports);
    }

    /** Returns the underlay address of a VTEP, which is the VTEP's own address unless that is a known stand-in. */
    public IpAddress addressOf(IpAddress vtep) {
        Entry entry = find(vtep);
        return entry == null ? vtep : entry.address();
    }

    /** Returns the port on which a VTEP listens, which is the cluster's port unless it has a free one. */
    public int portOf(IpAddress vtep, int clusterPort) {
        Entry entry = find(vtep);
        return entry == null || entry.port() == CLUSTER_PORT ? clusterPort : entry.port();
    }

    /** Returns whether any peer listens on this free port. Does not allocate. */
    public boolean hasPort(int port) {
        Snapshot current = snapshot;
        return current != null && current.ports().get(port);
    }

    /** Returns whether a VTEP is a stand-in address whose peer has left, or has lost its port. */
    public boolean isUnmapped(IpAddress vtep) {
        return StandInAddress.is(vtep.high()) && find(vtep) == null;
    }

    /** Describes a VTEP for the log, as {@code 192.0.2.1} or, on a free port, as {@code 192.0.2.1 port 46000}. */
    public String describe(IpAddress vtep) {
        Entry entry = find(vtep);
        if (entry == null) {
            return vtep.toString();
        }
        return entry.address() + (entry.port() == CLUSTER_PORT ? "" : " port " + entry.port());
    }

    private @Nullable Entry find(IpAddress vtep) {
        Snapshot current = snapshot;
        return current == null ? null : current.ofStandIn(vtep.high(), vtep.low());
    }
}
