package io.dunlin.node.managers;

import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;

/**
 * What a swarm's managers allow each node to announce. An immutable snapshot. Everything is allowed in a network whose
 * allocations this node has not received.
 */
public interface Allocations {
    /** Whether the address is allocated to an endpoint of that node. */
    boolean mayUse(String node, Vni network, IpAddress address);

    /** Whether that node's endpoints may be backends of the service. */
    boolean mayServe(String node, Vni network, String service);

    /** Whether that node may announce this definition of a service. */
    boolean mayDefine(String node, Vni network, ServiceSpec service);
}
