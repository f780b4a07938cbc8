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

/** The networks that a node takes part in, as they travel. */
public record NetworksReply(List<Network> networks) {
    public NetworksReply {
        networks = List.copyOf(networks);
    }

    /**
     * A network.
     *
     * @param mtu the largest inner packet; of a swarm's network the underlay's MTU, or 0 where each node takes its own
     * @param endpoints how many endpoints the node has in it; on a manager those of all nodes
     * @param madeBy file, command or swarm
     * @param swarm what a swarm's managers know of it; null: the node has it from its file or a command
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
            OfSwarm swarm) {
        public Network {
            subnets = List.copyOf(subnets);
        }

        /** Whether it has that name, in whatever case, or that id. */
        public boolean isCalled(String nameOrId) {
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
                    new OfSwarm(network.id(), network.isAttachable(), network.isIngress(), network.labels(), attached));
        }

        public static Network of(OverlayNetwork network, DesiredNetwork wanted) {
            var spec = network.spec();
            return new Network(
                    spec.name(),
                    network.vni().value(),
                    spec.subnets().stream().map(Cidr::toString).toList(),
                    network.mtu(),
                    spec.isEncrypted(),
                    spec.isInternal(),
                    wanted.endpoints().size(),
                    wanted.origin().equals(Origin.COMMAND) ? "command" : "file",
                    null);
        }
    }

    /** A network of a swarm. */
    public record OfSwarm(
            String id, boolean attachable, boolean ingress, Map<String, String> labels, List<Attached> attached) {
        public OfSwarm {
            labels = Map.copyOf(labels);
            attached = List.copyOf(attached);
        }
    }

    /** An endpoint that has addresses in a network of a swarm. */
    public record Attached(String node, String endpoint, List<String> addresses) {
        public Attached {
            addresses = List.copyOf(addresses);
        }
    }
}
