package io.dunlin.daemon.swarm;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Participation;
import io.dunlin.runners.containers.ContainerTasks;
import io.dunlin.swarm.health.SwarmProblems;
import io.dunlin.swarm.manage.ManagedSwarm;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The node of a host that belongs to a swarm. It gossips with the swarm's nodes, and has networks and addresses from its managers; what its file says of either is passed
 * over.
 *
 * @param ring the file of the keys that turn, unless the node's file names one
 */
record SwarmNode(Membership membership, Host host, SwarmPlace place, SwarmGossip gossip, Path ring, HostTasks tasks)
        implements ClusterMode {
    @Override
    public OverlayNode start(NodePlan plan) throws IOException {
        String advertise = place.advertiseNow();
        membership.moved(advertise);
        GossipConfig settings = gossip.config(String.valueOf(plan.node().dataPath()), advertise);
        NodeConfig config = SwarmSettings.complete(plan.node(), membership, settings);
        if (config.keys().ringFile() == null) {
            config = config.keys(config.keys().ringFile(ring));
        }
        int managers = HostPort.parse(place.listen(), SwarmPlace.PORT).port();
        var given = plan.options().gateway(plan.options().gateway().closePort(managers));
        var options = place.device() == null ? given.advertise(advertise) : given;
        return OverlayNode.start(config, options, new SwarmManagers(membership, host));
    }

    @Override
    public Optional<GossipConfig> gossip(NodePlan plan) {
        try {
            return Optional.of(gossip.config(String.valueOf(plan.node().dataPath()), place.advertiseNow()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Leaves out the networks that the swarm does not have yet. */
    @Override
    public NodePlan first(NodePlan plan) {
        return plan.networks(
                plan.networks().stream().filter(each -> isThere(each.name())).toList());
    }

    private boolean isThere(String network) {
        boolean isKnown = membership.news().orElseThrow().view().networks().stream()
                .map(NetworkEntry::name)
                .anyMatch(network::equalsIgnoreCase);
        try {
            return isKnown || !membership.network(network).id().isEmpty();
        } catch (IOException e) {
            return false; // it is waited for
        }
    }

    @Override
    public Care attend(OverlayNode node, NetworkReconciler networks, NodePlan plan, Consumer<String> lines) {
        var services = new OfferedServices(membership, networks, lines);
        var late = new LateNetworks(
                plan.networks().stream()
                        .filter(each -> networks.wanted().network(each.name()).isEmpty())
                        .toList(),
                networks,
                services,
                this::isThere,
                host,
                lines);
        node.health().include(new SwarmProblems(membership, host, node));
        var trouble = new SwarmTrouble(membership, host, lines);

        var participation = new WhileUsed(services);
        var swarm = new ManagedSwarm(membership, host, node);
        var tasked = tasks.attend(node, networks, participation, plan.docker().map(ContainerTasks::new), lines);
        return new Care() {
            @Override
            public List<Route> requests() {
                return List.of();
            }

            @Override
            public Optional<SwarmControl> swarm() {
                return Optional.of(
                        new SwarmControl(swarm, () -> membership.manager().isPresent()));
            }

            @Override
            public Participation participation() {
                return participation;
            }

            @Override
            public List<String> troubles() {
                return Stream.of(
                                services.troubles(),
                                tasked.keeper().troubles(),
                                tasked.leader().troubles())
                        .flatMap(List::stream)
                        .toList();
            }

            @Override
            public void close() {
                tasked.close();
                late.close();
                services.close();
                trouble.close();
            }
        };
    }
}
