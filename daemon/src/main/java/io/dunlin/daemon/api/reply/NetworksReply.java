package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.vxlan.wire.Cidr;
import java.util.ArrayList;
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

        /** Lists the endpoints that have addresses in it, for people; empty where only managers know them. */
        public List<String> attachedLines() {
            if (swarm == null || swarm.attached().isEmpty()) {
                return List.of();
            }
            var columns = new Columns("ENDPOINT", "NODE", "ADDRESSES");
            swarm.attached()
                    .forEach(each -> columns.row(each.endpoint(), each.node(), String.join(",", each.addresses())));
            return columns.lines("  ");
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

    /** For people, a heading first. */
    public List<String> lines() {
        var columns = new Columns("NAME", "VNI", "SUBNETS", "MTU", "OPTIONS", "ENDPOINTS", "MADE BY");
        for (Network network : networks) {
            columns.row(
                    network.name(),
                    String.valueOf(network.vni()),
                    String.join(",", network.subnets()),
                    network.mtu() == 0 ? "" : String.valueOf(network.mtu()),
                    options(network),
                    String.valueOf(network.endpoints()),
                    network.madeBy());
        }
        return columns.lines();
    }

    private static String options(Network network) {
        var options = new ArrayList<String>();
        if (network.encrypted()) {
            options.add("encrypted");
        }
        if (network.internal()) {
            options.add("internal");
        }
        OfSwarm swarm = network.swarm();
        if (swarm != null && swarm.attachable()) {
            options.add("attachable");
        }
        if (swarm != null && swarm.ingress()) {
            options.add("ingress");
        }
        return String.join(",", options);
    }
}
