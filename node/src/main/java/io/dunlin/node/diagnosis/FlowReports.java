package io.dunlin.node.diagnosis;

import io.dunlin.node.FlowReport;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.nat.PeerStatuses;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.packet.flows.Disclosure;
import io.dunlin.node.packet.flows.FlowQueries;
import io.dunlin.node.packet.flows.MergedFlows;
import io.dunlin.node.packet.flows.RecentFlows;
import io.dunlin.node.packet.flows.TableSnapshot;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.queries.PeerQueries;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reports the recent flows of this node, to the application and to other nodes, and collects theirs. Thread-safe. */
public final class FlowReports {
    private final NodeEnvironment env;
    private final NodeNetworks networks;
    private final PeerStatuses peers;
    private final RecentFlows recent;
    private final Instant started;
    private final FlowQueries queries;

    public FlowReports(
            NodeEnvironment env,
            NodeMembership membership,
            NodeNetworks networks,
            PeerStatuses peers,
            RecentFlows recent,
            PeerQueries transport) {
        this.env = env;
        this.networks = networks;
        this.peers = peers;
        this.recent = recent;
        this.started = env.now();
        Managers managers = membership.managers().orElse(null);
        Disclosure disclosure = managers == null
                ? Disclosure.amongMembers(() -> membership.member().orElse(null))
                : Disclosure.inSwarm(managers.authenticator(), managers::isManager);
        this.queries = FlowQueries.serve(transport, this::snapshot, disclosure, env::now, env.nanoClock());
    }

    public FlowReport local() {
        return MergedFlows.of(List.of(snapshot()), Map.of());
    }

    public FlowReport cluster(Duration timeout) throws InterruptedException {
        return queries.collect(peers.all(), timeout);
    }

    private TableSnapshot snapshot() {
        Map<Integer, String> names = networks.snapshot().stream()
                .collect(Collectors.toMap(
                        network -> network.state().vni().value(),
                        network -> network.state().name()));
        return recent.snapshot(env.name(), names, started, env.nanoClock().getAsLong(), env.now());
    }
}
