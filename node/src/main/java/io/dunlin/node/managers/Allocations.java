package io.dunlin.node.managers;

import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;

/**
 * An immutable snapshot of the addresses and services that the swarm managers allow each node to announce. If this node
 * has not received the allocations for a network, all announcements in that network are allowed.
 */
public interface Allocations {
    /** Returns whether the address is allocated to an endpoint of the given node. */
    boolean mayUse(String node, Vni network, IpAddress address);

    /** Returns whether the given node's endpoints may be backends of the service. */
    boolean mayServe(String node, Vni network, String service);

    /** Returns whether the given node may announce this definition of a service. */
    boolean mayDefine(String node, Vni network, ServiceSpec service);

    /**
     * Returns true only if {@link #mayUse} and {@link #mayServe} give the same answers for a node as they do in an earlier
     * snapshot, so that its endpoints need not be checked again.
     */
    default boolean agreesOnEndpoints(Allocations earlier, String node) {
        return false;
    }

    /** Returns true only if {@link #mayDefine} gives the same answers for a service as it does in an earlier snapshot. */
    default boolean agreesOnService(Allocations earlier, Vni network, String service) {
        return false;
    }

    /**
     * Returns true only if {@link #mayServe} is true for a reason that new services and allocations cannot revoke. That
     * is not so for a service that the managers do not know yet.
     */
    default boolean grantsService(String node, Vni network, String service) {
        return false;
    }

    /**
     * Returns true only if a node still has every address and every {@linkplain #grantsService granted service} that it
     * has in an earlier snapshot.
     */
    default boolean retainsGrants(Allocations earlier, String node) {
        return false;
    }
}
