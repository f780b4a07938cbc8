package io.dunlin.engine.networks;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.engine.json.DockerTime;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Map;

/** Renders a swarm network in the two forms that Docker has: the one of {@code /networks}, and the one in a task. */
public final class NetworkJson {
    static final String DRIVER = "overlay";
    static final String SCOPE = "swarm";
    static final String IPAM_DRIVER = "default";

    private NetworkJson() {}

    /** Returns a network as {@code /networks} lists it. */
    static ObjectNode of(SwarmNetwork network, ApiVersion version) {
        ObjectNode json = Json.object()
                .put("Name", network.name())
                .put("Id", network.id())
                .put("Created", DockerTime.format(network.revision().created()))
                .put("Scope", SCOPE)
                .put("Driver", DRIVER);
        if (version.atLeast(1, 47)) {
            json.put("EnableIPv4", hasFamily(network, true));
        }
        json.put("EnableIPv6", hasFamily(network, false));
        json.putObject("IPAM").put("Driver", IPAM_DRIVER).putNull("Options").set("Config", subnets(network, "IPRange"));
        json.put("Internal", network.isInternal())
                .put("Attachable", network.isAttachable())
                .put("Ingress", network.isIngress());
        json.putObject("ConfigFrom").put("Network", "");
        json.put("ConfigOnly", false).putNull("Containers");
        json.set("Options", Json.object(DriverOptions.of(network)));
        Map<String, String> labels = DriverOptions.labels(network);
        return json.set("Labels", labels.isEmpty() ? json.nullNode() : Json.object(labels));
    }

    /** Returns the value of {@code NetworksAttachments[].Network} in a task. */
    public static ObjectNode forTask(SwarmNetwork network) {
        ObjectNode json = Json.header(network.id(), network.revision());
        ObjectNode spec = json.putObject("Spec").put("Name", network.name());
        spec.set("Labels", Json.object(DriverOptions.labels(network)));
        spec.putObject("DriverConfiguration").put("Name", DRIVER);
        putIfSet(spec, "IPv6Enabled", hasFamily(network, false));
        putIfSet(spec, "Internal", network.isInternal());
        putIfSet(spec, "Attachable", network.isAttachable());
        putIfSet(spec, "Ingress", network.isIngress());
        spec.putObject("IPAMOptions").putObject("Driver").put("Name", IPAM_DRIVER);
        spec.put("Scope", SCOPE);
        json.putObject("DriverState").put("Name", DRIVER).set("Options", Json.object(DriverOptions.of(network)));
        ObjectNode ipam = json.putObject("IPAMOptions");
        ipam.putObject("Driver").put("Name", IPAM_DRIVER);
        ipam.set("Configs", subnets(network, "Range"));
        return json;
    }

    /** Returns an address with the prefix length of its subnet, such as {@code 10.0.1.3/24}. */
    public static String withPrefix(SwarmNetwork network, IpAddress address) {
        return address + "/"
                + network.subnets().stream()
                        .filter(subnet -> subnet.contains(address))
                        .findFirst()
                        .map(Cidr::prefix)
                        .orElse(address.bits());
    }

    private static void putIfSet(ObjectNode json, String name, boolean isSet) {
        if (isSet) {
            json.put(name, true);
        }
    }

    private static boolean hasFamily(SwarmNetwork network, boolean isIpv4) {
        return network.subnets().stream().anyMatch(subnet -> subnet.base().isIpv4() == isIpv4);
    }

    /** Returns the subnets with IPv4 first, where scripts expect it. */
    private static ArrayNode subnets(SwarmNetwork network, String rangeField) {
        ArrayNode all = Json.array();
        for (Cidr subnet : network.subnets()) {
            ObjectNode json = subnet.base().isIpv4() ? all.insertObject(0) : all.addObject();
            json.put("Subnet", subnet.toString());
            network.ranges().stream().filter(subnet::overlaps).forEach(range -> json.put(rangeField, range.toString()));
            network.gateways().stream()
                    .filter(subnet::contains)
                    .forEach(gateway -> json.put("Gateway", gateway.toString()));
        }
        return all;
    }
}
