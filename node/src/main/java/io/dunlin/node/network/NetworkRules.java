package io.dunlin.node.network;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.Problem;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes of one network's egress rules to its gateway and to DNS. Those change when this node's own rules are
 * replaced, and, if it has none, when the first other node gets rules or the last one removes them. Thread-safe.
 */
public record NetworkRules(
        NodeEnvironment env,
        NodeLock lock,
        NodeMembership membership,
        NetworkState network,
        NetworkEgress egress,
        EndpointRouting routing) {
    private static final PrintableLog LOG = PrintableLog.of(NetworkRules.class);

    /** Refuses rules in a swarm, whose managers define the networks and do not know of them. */
    static void requireAvailable(NodeMembership membership, String network) {
        if (membership.managers().isPresent()) {
            throw new IllegalArgumentException("network \"" + network
                    + "\": egress rules for a network are not available in a swarm, because other nodes would not obey"
                    + " them: set them for each endpoint, or in the gateway rules of each node");
        }
    }

    /** Sets the rules with which the network is opened, and begins to follow those of other nodes. */
    void open(@Nullable GatewayRules rules) {
        network.setEgress(rules);
        membership
                .addresses()
                .watchEgressHolders(
                        network.name(),
                        () -> env.supervisor().complete("dunlin-egress-" + network.name(), this::apply));
    }

    /** Replaces this node's rules, or removes them. */
    public void set(@Nullable GatewayRules rules) {
        if (rules != null) {
            requireAvailable(membership, network.name());
        }
        synchronized (lock) {
            network.requireOpen();
            network.setEgress(rules);
            membership.addresses().setHasEgressRules(network.name(), rules != null);
            apply();
        }
    }

    private void apply() {
        synchronized (lock) {
            if (!network.isClosed()) {
                egress.updateRules();
                routing.updateEgress();
                problem()
                        .ifPresent(problem ->
                                LOG.warn("node {}: {}: {}", env.name(), problem.subject(), problem.detail()));
            }
        }
    }

    /** Returns why endpoints that have asked for a gateway have none. */
    public Optional<Problem> problem() {
        return network.closingNode()
                .filter(_ ->
                        network.endpoints().stream().map(Attachment::options).anyMatch(each -> each.hasGateway()))
                .map(node -> new Problem(
                        Problem.SECURITY,
                        "network " + network.name(),
                        "it has no gateway on this node, because node " + node
                                + " has egress rules for it and this node has none: give the network egress rules here too"
                                + " (to allow everything, allow 0.0.0.0/0 and ::/0), or remove them on every node"
                                + (membership.isAlive(node)
                                        ? ""
                                        : ". If " + node + " is gone for good, run \"overlay-node ipam reclaim " + node
                                                + "\" here")));
    }
}
