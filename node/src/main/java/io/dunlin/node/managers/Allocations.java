package io.dunlin.node.managers;

import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of the addresses, identities and services that the swarm managers allow each node to announce. If
 * this node has not received the allocations for a network, all announcements in that network are allowed, unverified.
 */
public interface Allocations {
    /** The allocations of a node without managers. */
    Allocations UNCHECKED = new Allocations() {
        @Override
        public Optional<Admission> admit(String node, Vni network, List<IpAddress> addresses, Admission announced) {
            return Optional.of(announced);
        }

        @Override
        public boolean mayDefine(String node, Vni network, ServiceSpec service) {
            return true;
        }
    };

    /**
     * Returns the part of an announced identity that an endpoint may have. An endpoint whose name is refused gets one that
     * is derived from its address. Admitting the result again does not change it.
     *
     * @return empty if the addresses are not allocated to such an endpoint of the node
     */
    Optional<Admission> admit(String node, Vni network, List<IpAddress> addresses, Admission announced);

    /** Returns whether the given node may announce this definition of a service. */
    boolean mayDefine(String node, Vni network, ServiceSpec service);

    /** A further DNS name that the managers have granted to the endpoint with a given name. */
    record Alias(Vni network, String endpoint, String name) {}

    /** Returns the aliases that this snapshot has and another one lacks. */
    default List<Alias> aliasesMissingFrom(Allocations other) {
        return List.of();
    }

    /** Returns whether rules that name a service, an endpoint or a label match only verified identities. */
    default boolean requiresVerified() {
        return false;
    }

    /**
     * Returns true only if {@link #admit} gives the same answers for a node as it does in an earlier snapshot, so that its
     * endpoints need not be checked again.
     */
    default boolean agreesOnEndpoints(Allocations earlier, String node) {
        return false;
    }

    /** Returns true only if {@link #mayDefine} gives the same answers for a service as it does in an earlier snapshot. */
    default boolean agreesOnService(Allocations earlier, Vni network, String service) {
        return false;
    }

    /** Returns true only if {@link #admit} gives the same answers for the endpoints that an earlier snapshot admitted. */
    default boolean retainsGrants(Allocations earlier, String node) {
        return false;
    }
}
