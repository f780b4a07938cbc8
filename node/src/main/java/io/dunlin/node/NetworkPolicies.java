package io.dunlin.node;

import io.dunlin.node.network.services.ServicePolicies;
import io.dunlin.node.packet.policy.OutsideClients;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;

/**
 * The {@linkplain AccessPolicy access policies} of a network's services. Each node enforces them for its own backends.
 * Names of services are compared ignoring case. Thread-safe.
 *
 * <p>A policy belongs to the name of a service, and does not depend on the service or on the node that set it. It lasts
 * until it is replaced, as long as any node is attached to the network or has {@linkplain NodeOptions#policyFile(java.nio.file.Path)
 * stored} it. If nodes set different policies concurrently,
 * all converge on the latest one. In a swarm, the managers decide the policies of the swarm's services.
 *
 * <p>A node can enforce {@linkplain #setOwn its own policy} in place of this shared one.
 */
public final class NetworkPolicies {
    private final ServicePolicies enforced;

    NetworkPolicies(ServicePolicies enforced) {
        this.enforced = enforced;
    }

    /**
     * Replaces the policy of a service, which need not exist yet. This node enforces it when the method returns, and the
     * other nodes as soon as gossip reaches them. Connections that the new policy does not allow are reset. Setting the
     * current policy again has no effect.
     *
     * @param policy the new policy, or {@link AccessPolicy#OPEN} to remove all rules
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if the service belongs to a swarm, this node has its own policy for it, the network
     *     has too many rules, or the network is closed; or if a backend is in this node's own network namespace, and the
     *     policy lacks the rule {@code outside}
     */
    public void set(String service, AccessPolicy policy) {
        enforced.set(service, policy);
    }

    /**
     * Checks that a policy would survive this node's restart. A command calls this first, because no later start repeats it.
     *
     * @throws IllegalStateException if the policy has rules, and the node cannot store them
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag")
    public void requireStorable(AccessPolicy policy) {
        enforced.requireStorable(policy);
    }

    /**
     * Returns whether this node could not store a service's latest policy before it restarted. {@link #get} then returns an
     * earlier one, on which no change may build.
     *
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag")
    public boolean isLost(String service) {
        return enforced.isLost(service);
    }

    /**
     * Waits until no command on another node is changing a service's policy, and this node knows the result of the last one. A
     * command reads and sets the policy before it closes the result. The caller orders this node's own commands.
     *
     * @throws IllegalStateException if the turn does not come within a few seconds
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag")
    public Closeable awaitTurn(String service) throws IOException {
        return enforced.awaitTurn(service);
    }

    /**
     * Makes this node's backends of a service enforce exactly the given policy, whatever other nodes set. They ignore the
     * shared policies of all their services. The policy affects no other node, is not stored, and ends with the network.
     *
     * @param policy the policy, or {@link AccessPolicy#OPEN} to accept everything
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if the service belongs to a swarm, or the network is closed; or if a backend is in this
     *     node's own network namespace, and the policy lacks the rule {@code outside}
     */
    public void setOwn(String service, AccessPolicy policy) {
        enforced.setOwn(service, policy);
    }

    /**
     * Like {@link #set}, but ends this node's {@linkplain #setOwn own policy} for the service in the same step, if it has
     * one. If the method throws, nothing has changed.
     *
     * @return the previous shared policy
     */
    public AccessPolicy share(String service, AccessPolicy policy) {
        return enforced.share(service, policy);
    }

    /** Returns the policy that this node applies for a service, which is {@link AccessPolicy#OPEN} if it has no rules. */
    public AccessPolicy get(String service) {
        return enforced.get(service);
    }

    /** Returns a snapshot of the policies that have rules, sorted by the service's name in lower case. */
    public Map<String, AccessPolicy> all() {
        return enforced.all();
    }

    /**
     * Atomically replaces the policies that a swarm's managers gave this node. They are not announced to other nodes.
     * For the services in the map, including those that are {@link AccessPolicy#OPEN}, gossiped policies are ignored. A
     * swarm node calls this method itself.
     *
     * @param policies the policy of each of the swarm's services in this network, by name
     * @throws IllegalArgumentException if a name is invalid
     * @throws IllegalStateException if the network is closed
     */
    public void setManaged(Map<String, AccessPolicy> policies) {
        enforced.setManaged(policies);
    }

    /** Returns the number of packets to this node's backends of a service that its policy has denied. */
    public long denied(String service) {
        return enforced.denied(service);
    }

    /** Returns the number of packets to this node's backends of a service that its policy in audit mode would deny. */
    public long audited(String service) {
        return enforced.audited(service);
    }

    /**
     * Returns the rules of an attached endpoint, for the clients that reach its program through the host. Applications
     * cannot call this method.
     */
    @SuppressWarnings("exports")
    public OutsideClients outsideClients(Endpoint endpoint) {
        return enforced.outsideClients(endpoint.attachment());
    }
}
