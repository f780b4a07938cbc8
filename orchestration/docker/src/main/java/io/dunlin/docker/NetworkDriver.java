package io.dunlin.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.StandIns;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Handles the {@code NetworkDriver.*} requests of libnetwork's remote driver. Unknown fields are ignored. */
final class NetworkDriver {
    private static final String GENERIC = "com.docker.network.generic";
    private static final String PORTS = "com.docker.network.portmap";
    private static final String INTERNAL = "com.docker.network.internal";
    private static final String IPAM_HINT =
            ": create the network with --ipam-driver dunlin, or in a Compose file with \"ipam: {driver: dunlin}\"";

    private final DockerNetworks networks;
    private final Attachments attachments;

    NetworkDriver(DockerNetworks networks, Attachments attachments) {
        this.networks = networks;
        this.attachments = attachments;
    }

    /**
     * Handles a request.
     *
     * @return the response, or empty if the method is unknown
     */
    Optional<ObjectNode> handle(String call, JsonNode request) throws IOException {
        String network = request.path("NetworkID").asText();
        String endpoint = request.path("EndpointID").asText();
        ObjectNode response = object();
        switch (call) {
            case "GetCapabilities" -> response.put("Scope", "local").put("ConnectivityScope", "global");
            case "CreateNetwork" -> create(network, request);
            case "DeleteNetwork" -> networks.delete(network);
            case "CreateEndpoint" -> response = createEndpoint(network, endpoint, request.path("Interface"));
            case "DeleteEndpoint" -> attachments.delete(endpoint);
            case "EndpointOperInfo" -> response.putObject("Value");
            case "Join" ->
                response = join(network, endpoint, request.path("SandboxKey").asText());
            case "Leave" -> attachments.leave(endpoint);
            case "ProgramExternalConnectivity" ->
                attachments.publish(
                        endpoint, PortMapping.all(request.path("Options").path(PORTS)));
            case "RevokeExternalConnectivity" -> attachments.unpublish(endpoint);
            case "DiscoverNew", "DiscoverDelete" -> {}
            default -> {
                return Optional.empty();
            }
        }
        return Optional.of(response);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private void create(String id, JsonNode request) throws IOException {
        JsonNode ipv4 = request.path("IPv4Data").path(0);
        if (!ipv4.path("AddressSpace").asText().equals(AddressPool.SPACE)) {
            throw new IllegalArgumentException("Docker would allocate the same addresses on every host" + IPAM_HINT);
        }
        JsonNode options = request.path("Options");
        JsonNode given = options.path(GENERIC);
        networks.create(new DockerNetwork(
                id,
                AddressPool.of(ipv4.path("Pool").asText(), ipv4.path("Gateway").asText())
                        .id(),
                given.path("name").asText(),
                // Like Docker's overlay driver, ignore the value of "encrypted".
                DockerNetwork.encryption(given.has("encrypted"), isEnabled(given, "plaintext")),
                options.path(INTERNAL).asBoolean() || isEnabled(given, "internal"),
                isEnabled(given, "mesh"),
                given.path("mtu").asInt(),
                isEnabled(given, StandIns.OPTION),
                isEnabled(given, "multicast")));
    }

    /**
     * Returns whether a boolean option is enabled. An option without a value, such as {@code --opt mesh}, arrives as an
     * empty string.
     */
    private static boolean isEnabled(JsonNode options, String name) {
        return options.has(name) && !options.path(name).asText().equals("false");
    }

    private ObjectNode createEndpoint(String network, String endpoint, JsonNode requested) throws IOException {
        String address = requested.path("Address").asText();
        IpAddress given = IpAddress.parse(address.split("/", 2)[0]);
        Attachment created = attachments.create(network, endpoint, given);
        OverlayNetwork overlay = networks.overlay(network);
        ObjectNode chosen = object();
        for (IpAddress each : created.addresses()) {
            if (!given.equals(each)) { // the response must not repeat an address that Docker supplied
                chosen.put(each.isIpv4() ? "Address" : "AddressIPv6", withPrefix(overlay, each));
            }
        }
        if (requested.path("MacAddress").asText().isEmpty()) { // Docker itself applies the one from --mac-address.
            long mac = MacAddress.ofEndpoint(created.addresses().getFirst().low());
            chosen.put("MacAddress", new MacAddress(mac).toString());
        }
        return object().set("Interface", chosen);
    }

    static String withPrefix(OverlayNetwork overlay, IpAddress address) {
        return address + "/" + overlay.spec().subnetOf(address).orElseThrow().prefix();
    }

    private ObjectNode join(String network, String endpoint, String sandbox) throws IOException {
        String device = attachments.join(endpoint, sandbox);
        ObjectNode response = object();
        response.putObject("InterfaceName").put("SrcName", device).put("DstPrefix", "eth");
        List<IpAddress> addresses = attachments.require(endpoint).addresses();
        for (IpAddress gateway : networks.overlay(network).gateways()) {
            // A container with --ip has no IPv6 address, and Docker fails if it cannot route to a gateway.
            if (addresses.stream().anyMatch(each -> each.isIpv4() == gateway.isIpv4())) {
                response.put(gateway.isIpv4() ? "Gateway" : "GatewayIPv6", gateway.toString());
            }
        }
        return response;
    }
}
