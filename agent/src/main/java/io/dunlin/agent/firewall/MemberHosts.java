package io.dunlin.agent.firewall;

import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Reachability;
import io.dunlin.node.RemoteEndpoint;
import io.dunlin.node.state.peers.HostTable;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The addresses at which the host's networks lead to other members: those that their nodes listen on, and those that they
 * list in the {@link HostTable}. This host's own addresses are not among them, even if another member shares them, because
 * traffic to them never leaves the host. Thread-safe, and lookups never take the node's lock.
 */
final class MemberHosts implements AutoCloseable {
    private final OverlayNode node;
    private final OverlayNetwork network;
    private final Consumer<String> warnings;
    private final @Nullable HostTable table;
    private final Runnable unwatch;

    private volatile Map<InetAddress, String> listening = Map.of();
    private volatile LocalHost local = LocalHost.UNKNOWN;

    /** Announces this host's addresses, and starts to follow the node's peers. */
    MemberHosts(OverlayNode node, OverlayNetwork network, Consumer<String> warnings) {
        this.node = node;
        this.network = network;
        this.warnings = warnings;
        this.table = node.peers().hostTable().orElse(null);
        this.unwatch = node.peers().watch(this::refresh);
        refresh();
    }

    /** Returns the name of a member whose host has the address, or null if there is none. */
    @Nullable
    String memberAt(InetAddress address) {
        String member = listening.get(address);
        if (member == null && table != null) {
            member = table.owners().get(address);
        }
        return member == null
                        || address.isLoopbackAddress()
                        || local.addresses().contains(address)
                ? null
                : member;
    }

    /** Returns whether a datagram to the address may reach any host nearby. */
    boolean isGroupOrBroadcast(InetAddress address) {
        return address.isMulticastAddress() || local.broadcasts().contains(address);
    }

    /** Reads the announced addresses now, because gossip hides them when their member fails. */
    void remember() {
        if (table != null) {
            var _ = table.owners();
        }
    }

    private synchronized void refresh() {
        var found = new HashMap<InetAddress, String>();
        for (RemoteEndpoint remote : network.remotes()) {
            IpAddress vtep = remote.spec().vtep();
            if (vtep != null) {
                found.put(vtep.toInetAddress(), vtep.toString());
            }
        }
        node.peers().hostAddresses().forEach((address, name) -> found.put(address.toInetAddress(), name));
        listening = found;
        try {
            local = LocalHost.read(node.gossipAddress()
                    .map(advertised -> IpAddress.parse(advertised.host()))
                    .orElseGet(node.paths()::localAddress)
                    .toInetAddress());
        } catch (SocketException e) {
            warnings.accept("cannot list this host's addresses, so other members may not recognize them: " + e);
        }
        if (table != null) {
            boolean isOutboundOnly = node.paths().reachability().state() == Reachability.State.OUTBOUND_ONLY;
            table.announce(isOutboundOnly ? List.of() : local.external());
        }
    }

    @Override
    public void close() {
        unwatch.run();
    }
}
