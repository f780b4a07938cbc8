package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a network list request. It contains the networks that the node is attached to, followed without managers
 * by the cluster's other networks. On a manager, it contains all networks in the swarm.
 */
public record NetworksReply(
        List<Network> networks, @Nullable Traffic finalTraffic) {
    /** Creates a reply without final counters, which only the reply to a removal has. */
    public NetworksReply(List<Network> networks) {
        this(networks, null);
    }

    /**
     * One network in the network list.
     *
     * @param mtu the overlay MTU, in bytes. For a swarm network, this is the underlay MTU instead, or 0 if each node
     *     uses its own
     * @param multicast whether the network carries multicast and broadcast; omitted from the JSON if false
     * @param endpoints the number of endpoints on this node, or on all nodes if the reply comes from a manager
     * @param madeBy the network's origin: {@code file}, {@code command}, {@code swarm}, or {@code cluster} for one that only
     *     other nodes have open
     * @param notAttached whether only other nodes have the network open, so that its MTU, multicast and endpoints are
     *     unknown; omitted from the JSON if false
     * @param egress this node's egress rules for the network, or null if it has none
     * @param swarm the swarm-specific details, or null if the network comes from the configuration file or a command
     */
    public record Network(
            String name,
            int vni,
            List<String> subnets,
            int mtu,
            boolean encrypted,
            boolean internal,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean multicast,
            int endpoints,
            String madeBy,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean notAttached,

            @Nullable EgressRules egress,

            @Nullable SwarmDetails swarm) {
        /** Returns whether the argument matches this network's ID or name. The name comparison is case-insensitive. */
        public boolean matches(String nameOrId) {
            return name.equalsIgnoreCase(nameOrId)
                    || swarm != null && swarm.id().equals(nameOrId);
        }

        public static Network of(SwarmNetwork network) {
            List<Attached> attached = network.attached().stream()
                    .map(each -> new Attached(
                            each.node(),
                            each.endpoint(),
                            each.addresses().stream().map(IpAddress::toString).toList()))
                    .toList();
            return new Network(
                    network.name(),
                    network.vni(),
                    network.subnets().stream().map(Cidr::toString).toList(),
                    network.underlayMtu(),
                    network.isEncrypted(),
                    network.isInternal(),
                    network.hasMulticast(),
                    attached.size(),
                    "swarm",
                    false,
                    null,
                    new SwarmDetails(
                            network.id(),
                            network.isAttachable(),
                            network.isIngress(),
                            network.labels(),
                            attached,
                            network.gateways().stream().map(IpAddress::toString).toList()));
        }

        public static Network of(OverlayNetwork network, DesiredNetwork desired, int containers) {
            var spec = network.spec();
            return new Network(
                    spec.name(),
                    network.vni().value(),
                    spec.subnets().stream().map(Cidr::toString).toList(),
                    network.mtu(),
                    spec.isEncrypted(),
                    spec.isInternal(),
                    network.options().hasMulticast(),
                    desired.endpoints().size() + containers,
                    desired.origin().equals(Origin.COMMAND) ? "command" : "file",
                    false,
                    network.options().egress().map(EgressRules::of).orElse(null),
                    null);
        }

        /** Describes a network that only other nodes have open. */
        public static Network ofOthers(PoolsStatus.Network network) {
            return new Network(
                    network.name(),
                    network.vni(),
                    network.subnets(),
                    0,
                    network.isEncrypted(),
                    network.isInternal(),
                    false,
                    0,
                    "cluster",
                    true,
                    null,
                    null);
        }
    }

    /** The swarm-specific details of a network, which are available only on managers. */
    public record SwarmDetails(
            String id,
            boolean attachable,
            boolean ingress,
            Map<String, String> labels,
            List<Attached> attached,
            List<String> gateways) {}

    /** An endpoint attached to a swarm network, with its node and IP addresses. */
    public record Attached(String node, String endpoint, List<String> addresses) {}
}
