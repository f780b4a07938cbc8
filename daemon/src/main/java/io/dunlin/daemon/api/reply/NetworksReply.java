package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The reply that lists the networks that a node is attached to. A manager lists all networks of the swarm. */
public record NetworksReply(List<Network> networks) {
    public NetworksReply {
        networks = List.copyOf(networks);
    }

    /**
     * A network.
     *
     * @param mtu the size of the largest inner packet in bytes; for a swarm network the underlay's MTU, or 0 if each
     *     node uses its own
     * @param endpoints the number of endpoints on this node, or on all nodes if a manager replies
     * @param madeBy the source of the network: {@code file}, {@code command} or {@code swarm}
     * @param swarm the details that the managers keep, or null if the network comes from the configuration file or a
     *     command
     */
    public record Network(
            String name,
            int vni,
            List<String> subnets,
            int mtu,
            boolean encrypted,
            boolean internal,
            int endpoints,
            String madeBy,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            SwarmDetails swarm) {
        public Network {
            subnets = List.copyOf(subnets);
        }

        /** Returns whether the network has the given ID or, ignoring case, the given name. */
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
                    attached.size(),
                    "swarm",
                    new SwarmDetails(
                            network.id(), network.isAttachable(), network.isIngress(), network.labels(), attached));
        }

        public static Network of(OverlayNetwork network, DesiredNetwork desired) {
            var spec = network.spec();
            return new Network(
                    spec.name(),
                    network.vni().value(),
                    spec.subnets().stream().map(Cidr::toString).toList(),
                    network.mtu(),
                    spec.isEncrypted(),
                    spec.isInternal(),
                    desired.endpoints().size(),
                    desired.origin().equals(Origin.COMMAND) ? "command" : "file",
                    null);
        }
    }

    /** The details of a swarm network that only managers know. */
    public record SwarmDetails(
            String id, boolean attachable, boolean ingress, Map<String, String> labels, List<Attached> attached) {
        public SwarmDetails {
            labels = Map.copyOf(labels);
            attached = List.copyOf(attached);
        }
    }

    /** An endpoint attached to a swarm network, with its node and IP addresses. */
    public record Attached(String node, String endpoint, List<String> addresses) {
        public Attached {
            addresses = List.copyOf(addresses);
        }
    }
}
