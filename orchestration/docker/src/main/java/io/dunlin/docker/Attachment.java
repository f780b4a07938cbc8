package io.dunlin.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/**
 * A container's attachment to one network. Successive Docker plugin calls populate it: first the addresses, then the
 * endpoint, and finally the container's sandbox (network namespace).
 *
 * @param reservation the name under which the addresses are reserved in the cluster
 * @param network the ID of the Docker network
 * @param addresses one address from each subnet
 * @param endpoint Docker's endpoint ID, or empty if there is no endpoint yet
 * @param name the container's name, or empty if the endpoint is not attached to a container
 * @param sandbox the path of the container's network namespace
 * @param device the name of the interface inside the container
 * @param services the container's aliases in the network
 * @param ports the host ports that are forwarded to the container
 * @param isIsolated whether the endpoint is isolated. A restarted node reattaches a container before it knows its task
 */
record Attachment(
        String reservation,
        String network,
        List<IpAddress> addresses,
        String endpoint,
        String name,
        String sandbox,
        String device,
        List<String> services,
        List<PortMapping> ports,
        boolean isIsolated) {
    Attachment {
        addresses = List.copyOf(addresses);
        services = List.copyOf(services);
        ports = List.copyOf(ports);
    }

    static Attachment reserved(String reservation, String network, List<IpAddress> addresses) {
        return new Attachment(reservation, network, addresses, "", "", "", "", List.of(), List.of(), false);
    }

    Attachment endpoint(String id) {
        return new Attachment(reservation, network, addresses, id, name, sandbox, device, services, ports, isIsolated);
    }

    Attachment joined(String container, String path, String interfaceName) {
        return new Attachment(
                reservation, network, addresses, endpoint, container, path, interfaceName, services, ports, isIsolated);
    }

    Attachment withSetupComplete(String interfaceName, List<String> names) {
        return new Attachment(
                reservation, network, addresses, endpoint, name, sandbox, interfaceName, names, ports, isIsolated);
    }

    Attachment ports(List<PortMapping> published) {
        return new Attachment(
                reservation, network, addresses, endpoint, name, sandbox, device, services, published, isIsolated);
    }

    Attachment isolated(boolean isolated) {
        return new Attachment(
                reservation, network, addresses, endpoint, name, sandbox, device, services, ports, isolated);
    }

    Attachment left() {
        return new Attachment(reservation, network, addresses, endpoint, "", "", "", List.of(), List.of(), false);
    }

    boolean isJoined() {
        return !sandbox.isEmpty();
    }

    /** Returns whether the container's interface name and aliases are known. */
    boolean isSetUp() {
        return !device.isEmpty();
    }

    ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("reservation", reservation)
                .put("network", network)
                .put("endpoint", endpoint)
                .put("name", name)
                .put("sandbox", sandbox)
                .put("device", device);
        if (isIsolated) {
            json.put("isolated", true);
        }
        ArrayNode all = json.putArray("addresses");
        addresses.forEach(address -> all.add(address.toString()));
        ArrayNode names = json.putArray("services");
        services.forEach(names::add);
        ArrayNode published = json.putArray("ports");
        ports.forEach(port -> published.add(port.toJson()));
        return json;
    }

    static Attachment of(JsonNode json) {
        return new Attachment(
                json.path("reservation").asText(),
                json.path("network").asText(),
                strings(json.path("addresses")).stream().map(IpAddress::parse).toList(),
                json.path("endpoint").asText(),
                json.path("name").asText(),
                json.path("sandbox").asText(),
                json.path("device").asText(),
                strings(json.path("services")),
                PortMapping.all(json.path("ports")),
                json.path("isolated").asBoolean());
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}
