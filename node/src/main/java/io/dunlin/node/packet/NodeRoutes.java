package io.dunlin.node.packet;

import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.vxlan.ForwardingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Collects changes of the forwarding table, and publishes them to the workers as one new table. Guarded by the node's
 * lock.
 */
public final class NodeRoutes {
    private final AtomicReference<ForwardingTable> table;
    private final GossipedPeers peers;
    private final Identities identities;
    private final StandIns standIns;
    private final DataPaths dataPaths;
    private final List<Consumer<ForwardingTable.Edit>> pending = new ArrayList<>();

    /**
     * Creates an instance without pending changes.
     *
     * @param table published with release semantics; workers read it with acquire semantics once per batch
     */
    public NodeRoutes(
            AtomicReference<ForwardingTable> table,
            GossipedPeers peers,
            Identities identities,
            StandIns standIns,
            DataPaths dataPaths) {
        this.table = table;
        this.peers = peers;
        this.identities = identities;
        this.standIns = standIns;
        this.dataPaths = dataPaths;
    }

    /** Queues an edit for the next {@link #publish}, which follows at the latest when the enclosing change ends. */
    public void edit(Consumer<ForwardingTable.Edit> edit) {
        pending.add(edit);
    }

    /**
     * Publishes the current routes, so that the data path uses them for its next batch. The caller must hold the lock.
     */
    public void publish() {
        peers.vteps().publish(standIns::replace);
        identities.publish(peers); // before the routes, so that no packet arrives from an endpoint without identity
        if (pending.isEmpty() && !peers.hasChanges()) {
            return;
        }
        table.setRelease(table.getPlain().with(edit -> {
            pending.forEach(each -> each.accept(edit));
            peers.writeRoutes(edit);
        }));
        pending.clear();
        dataPaths.onRoutesChanged();
    }
}
