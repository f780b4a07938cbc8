package io.dunlin.node;

import io.dunlin.node.managers.Managers;
import io.dunlin.node.packet.flows.Disclosure;
import io.dunlin.node.packet.flows.FlowQueries;
import io.dunlin.node.packet.flows.MergedFlows;
import io.dunlin.node.packet.flows.TableSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A view of who has called whom, and of what became of the calls. Obtained from {@link OverlayNode#flows}. Thread-safe. */
public final class NodeFlows {
    private final NodeContext node;
    private final NodeNetworks networks;
    private final NodePeers peers;
    private final Instant started;
    private final FlowQueries queries;

    NodeFlows(NodeContext node, NodeNetworks networks, NodeCluster cluster, @Nullable Managers managers) {
        this.node = node;
        this.networks = networks;
        this.peers = new NodePeers(node, cluster);
        this.started = now();
        Disclosure disclosure = managers == null
                ? Disclosure.amongMembers(node::member)
                : Disclosure.inSwarm(managers.authenticator(), managers::isManager);
        this.queries = FlowQueries.serve(cluster.queries(), this::snapshot, disclosure, this::now, node.nanoClock());
    }

    /** Returns the flows that this node has recorded: those from and to its own endpoints and published ports. */
    public FlowReport local() {
        return MergedFlows.of(List.of(snapshot()), Map.of());
    }

    /**
     * Collects the flows of all nodes. In a swarm, other nodes tell a manager everything, and a worker only the calls
     * that its own endpoints have made. Without a swarm, they report the networks that this node is attached to.
     *
     * @param timeout the time after which the nodes that have not answered are reported as missing
     */
    public FlowReport cluster(Duration timeout) throws InterruptedException {
        return queries.collect(peers.all(), timeout);
    }

    /**
     * Like {@link OverlayNode#trace}, but reports and counts only the packets that the filter selects. All packets are
     * forwarded more slowly until the trace ends.
     *
     * @return an action that ends this trace
     */
    public Runnable trace(int packets, FlowFilter filter, Consumer<String> lines) throws IOException {
        if (packets < 0) {
            throw new IllegalArgumentException(
                    "invalid number of packets to trace " + packets + ": expected 0 or more");
        }
        return node.dataPaths().trace(packets, filter, lines);
    }

    private TableSnapshot snapshot() {
        Map<Integer, String> names = networks.snapshot().stream()
                .collect(Collectors.toMap(
                        network -> network.vni().value(),
                        network -> network.spec().name()));
        return node.dataPaths()
                .recentFlows()
                .snapshot(node.name(), names, started, node.nanoClock().getAsLong(), now());
    }

    private Instant now() {
        return Instant.ofEpochMilli(node.wallClock().getAsLong());
    }
}
