package io.dunlin.node.packet;

import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.packet.workers.RouteReaders;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes of the forwarding table, and publishes them to the workers as one new table. Guarded by the node's
 * lock.
 *
 * <p>Workers read routes, identities and services separately, so an address passes to another holder in steps:
 *
 * <ol>
 *   <li>Its route is {@linkplain #suspend suspended}, and the node resets its connections to the address.
 *   <li>The services are published, so that no flow of the previous holder leads there.
 *   <li>Once no worker has the earlier services, the new identity and route are published.
 * </ol>
 */
public final class NodeRoutes {
    private final AtomicReference<ForwardingTable> table;
    private final GossipedPeers peers;
    private final Identities identities;
    private final KnownServices services;
    private final StandIns standIns;
    private final RouteReaders workers;
    private final PendingRebuild rebuild;
    private final List<Consumer<ForwardingTable.Edit>> pending = new ArrayList<>();
    private boolean hasSuspended;

    /**
     * Creates an instance without pending changes.
     *
     * @param table published with release semantics; workers read it with acquire semantics once per batch
     */
    public NodeRoutes(
            AtomicReference<ForwardingTable> table,
            GossipedPeers peers,
            Identities identities,
            KnownServices services,
            StandIns standIns,
            RouteReaders workers,
            PendingRebuild rebuild) {
        this.rebuild = rebuild;
        this.table = table;
        this.peers = peers;
        this.identities = identities;
        this.standIns = standIns;
        this.services = services;
        this.workers = workers;
    }

    /** Returns a thread-safe lookup of the device that has a local address of a network. */
    public Function<IpAddress, @Nullable PacketDevice> localDevices(Vni vni) {
        return address ->
                table.getAcquire().route(vni.value(), address.high(), address.low()) instanceof Route.Local local
                        ? local.device()
                        : null;
    }

    /** Queues an edit for the next {@link #publish}, which follows at the latest when the enclosing change ends. */
    public void edit(Consumer<ForwardingTable.Edit> edit) {
        pending.add(edit);
    }

    /** Stops all traffic with the gossiped endpoints that have these addresses, until the next {@link #publish}. */
    public void suspend(Vni vni, Set<IpAddress> addresses) {
        List<IpAddress> gossiped = addresses.stream()
                .filter(address -> peers.isRoutedByGossip(vni, address))
                .toList();
        peers.released(vni, gossiped);
        table.setRelease(table.getPlain().with(edit -> gossiped.forEach(address -> edit.removeRoute(vni, address))));
        hasSuspended = true;
        workers.awaitBatches();
    }

    /** Makes the next {@link #publish} check each published route against the gossiped endpoints. */
    public void reviewAll() {
        peers.review(table.getPlain());
    }

    /**
     * Publishes the current routes, so that the data path uses them for its next batch. While a rebuild is pending, only the
     * queued edits are published, because a device can be closed only when no route leads to it.
     */
    public void publish() {
        if (!rebuild.isStale()) {
            rebuild.guard(this::publishAll);
        } else if (!pending.isEmpty()) {
            identities.publishOwn();
            write(_ -> {});
        }
    }

    private void publishAll() {
        services.settleHolders();
        if (hasSuspended) {
            services.publishPending();
            workers.awaitBatches();
            hasSuspended = false;
        }
        peers.vteps().publish(standIns::replace);
        identities.publish(peers); // before the routes, so that no packet arrives from an endpoint without identity
        if (!pending.isEmpty() || peers.hasChanges()) {
            write(peers::writeRoutes);
        }
    }

    private void write(Consumer<ForwardingTable.Edit> gossiped) {
        table.setRelease(table.getPlain().with(edit -> {
            pending.forEach(each -> each.accept(edit));
            gossiped.accept(edit);
        }));
        pending.clear();
        workers.onRoutesChanged();
    }
}
