package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.NetworkSpec;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;

/** Networks of a swarm, on their way between commands and the swarm. */
final class Networks {
    private Networks() {}

    /**
     * Reads what a person asks for.
     *
     * @throws BadInput if it cannot be, and what can
     */
    static SwarmNetworkSpec spec(JsonNode json) {
        var fields = new RequestFields(
                json,
                "name",
                "vni",
                "subnets",
                "gateways",
                "ranges",
                "encrypted",
                "internal",
                "attachable",
                "ingress",
                "mtu",
                "underlayMtu",
                "gateway",
                "labels");
        if (fields.yesOrNo("gateway")) {
            throw new BadInput(
                    "--opt gateway is for nodes without managers: in a swarm give each endpoint its own (overlay-node endpoint attach --gateway)");
        }
        Integer inner = fields.whole("mtu");
        if (inner != null && inner != 0) {
            throw new BadInput(
                    "--mtu " + inner
                            + " is for nodes without managers: --opt com.docker.network.driver.mtu=N gives a swarm's network the underlay's MTU");
        }
        NetworkSpec network = network(fields);
        SwarmNetworkSpec spec = SwarmNetworkSpec.of(network);
        for (String range : fields.texts("ranges")) {
            spec = spec.range(range);
        }
        for (Map.Entry<String, String> label : fields.map("labels").entrySet()) {
            spec = spec.label(label.getKey(), label.getValue());
        }
        Integer mtu = fields.whole("underlayMtu");
        spec = spec.underlayMtu(mtu == null ? 0 : mtu);
        spec = fields.yesOrNo("attachable") ? spec : spec.notAttachable();
        return fields.yesOrNo("ingress") ? spec.ingress() : spec;
    }

    private static NetworkSpec network(RequestFields fields) {
        NetworkSpec network = NetworkSpec.named(fields.required("name"));
        Integer vni = fields.whole("vni");
        network = vni == null ? network : network.vni(vni);
        for (String subnet : fields.texts("subnets")) {
            network = network.subnet(subnet);
        }
        for (String gateway : fields.texts("gateways")) {
            requireFirst(network.subnets(), IpAddress.parse(gateway));
        }
        network = fields.yesOrNo("encrypted") ? network.encrypted() : network;
        return fields.yesOrNo("internal") ? network.internal() : network;
    }

    /** Refuses other gateways than the first address of a subnet, at which all nodes answer. */
    private static void requireFirst(List<Cidr> subnets, IpAddress gateway) {
        Cidr subnet = subnets.stream()
                .filter(each -> each.contains(gateway))
                .findFirst()
                .orElseThrow(() -> new BadInput("no matching subnet for gateway " + gateway));
        var first = new IpAddress(subnet.base().high(), subnet.base().low() + 1);
        if (!gateway.equals(first)) {
            throw new BadInput("gateway " + gateway + " of " + subnet + ": allowed is the first address, " + first);
        }
    }

    static NetworksReply reply(SwarmNetwork network) {
        return new NetworksReply(List.of(one(network)));
    }

    /** Describes a network for a command. */
    static NetworksReply.Network one(SwarmNetwork network) {
        return new NetworksReply.Network(
                network.name(),
                network.vni(),
                network.subnets().stream().map(Cidr::toString).toList(),
                network.underlayMtu(),
                network.isEncrypted(),
                network.isInternal(),
                network.attached().size(),
                "swarm",
                new NetworksReply.OfSwarm(
                        network.id(),
                        network.isAttachable(),
                        network.isIngress(),
                        network.labels(),
                        network.attached().stream()
                                .map(each -> new NetworksReply.Attached(
                                        each.node(),
                                        each.endpoint(),
                                        each.addresses().stream()
                                                .map(IpAddress::toString)
                                                .toList()))
                                .toList()));
    }
}
