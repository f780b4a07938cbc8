package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.EndpointOptions;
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
 * replaced, and, if it has none, when the first other node gets rules or the last one removes them. An endpoint's own rules change
 * in the same way. Thread-safe.
 */
public final class NetworkRules {
    private static final PrintableLog LOG = PrintableLog.of(NetworkRules.class);

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final NetworkState network;
    private final NetworkEgress egress;
    private final EndpointRouting routing;

    /** Whether the log's last word is that the network has no gateway. */
    @GuardedBy("lock")
    private boolean hasWarned;

    NetworkRules(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            NetworkEgress egress,
            EndpointRouting routing) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.network = network;
        this.egress = egress;
        this.routing = routing;
    }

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

    /** Gives an endpoint options that differ only in its own rules. Does nothing if it has been detached. */
    public void setOptions(Attachment endpoint, EndpointOptions options) {
        synchronized (lock) {
            if (endpoint.equals(network.endpoint(endpoint.name())) && !options.equals(endpoint.options())) {
                endpoint.setOptions(options);
                egress.updateRules(endpoint.name(), options);
                routing.updateEgress(endpoint);
            }
        }
    }

    private void apply() {
        synchronized (lock) {
            if (!network.isClosed()) {
                egress.updateRules();
                routing.updateEgress();
                logChange();
            }
        }
    }

    /** Logs only changes. A log that collapses repeats would otherwise print the warning again when it is no longer true. */
    @GuardedBy("lock")
    private void logChange() {
        if (!hasWarned) {
            Optional<Problem> problem = problem();
            problem.ifPresent(found -> LOG.warn("node {}: {}: {}", env.name(), found.subject(), found.detail()));
            hasWarned = problem.isPresent();
        } else if (network.closingNode().isEmpty()) {
            LOG.info("node {}: network {} has its gateway again", env.name(), network.name());
            hasWarned = false;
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
