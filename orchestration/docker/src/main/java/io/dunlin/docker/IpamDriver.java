package io.dunlin.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Handles Docker's {@code IpamDriver.*} requests, so that containers get addresses allocated by the cluster. Unknown
 * fields are ignored.
 */
final class IpamDriver {
    private static final String GATEWAY = "com.docker.network.gateway";

    private final DockerNetworks networks;
    private final Attachments attachments;
    private final RandomGenerator random;

    IpamDriver(DockerNetworks networks, Attachments attachments, RandomGenerator random) {
        this.networks = networks;
        this.attachments = attachments;
        this.random = random;
    }

    /**
     * Handles a request.
     *
     * @return the response, or empty if the method is unknown
     */
    Optional<ObjectNode> handle(String call, JsonNode request) throws IOException {
        return switch (call) {
            case "GetCapabilities" -> Optional.of(object().put("RequiresMACAddress", false));
            case "GetDefaultAddressSpaces" ->
                Optional.of(object().put("LocalDefaultAddressSpace", AddressPool.SPACE)
                        .put("GlobalDefaultAddressSpace", AddressPool.SPACE));
            case "RequestPool" -> Optional.of(requestPool(request));
            case "ReleasePool" -> Optional.of(object());
            case "RequestAddress" -> Optional.of(requestAddress(request));
            case "ReleaseAddress" -> {
                Optional<DockerNetwork> network =
                        networks.byPool(request.path("PoolID").asText());
                String address = request.path("Address").asText();
                if (network.isPresent() && !address.isEmpty()) {
                    attachments.release(network.get().id(), IpAddress.parse(address));
                }
                yield Optional.of(object());
            }
            default -> Optional.empty();
        };
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private ObjectNode requestPool(JsonNode request) {
        if (request.path("V6").asBoolean() || request.path("Pool").asText().contains(":")) {
            throw new IllegalArgumentException(
                    "containers get IPv6 addresses from the network's subnet in the cluster: omit --ipv6 and the IPv6 subnet");
        }
        if (!request.path("SubPool").asText().isEmpty()) {
            throw new IllegalArgumentException(
                    "the cluster allocates addresses from the whole subnet for all hosts: omit --ip-range");
        }
        String subnet = request.path("Pool").asText();
        AddressPool pool = subnet.isEmpty() || subnet.equals(AddressPool.ANY)
                ? AddressPool.any(random)
                : AddressPool.of(Cidr.parse(subnet));
        ObjectNode response = object().put("PoolID", pool.id()).put("Pool", pool.cidr());
        response.putObject("Data").put(GATEWAY, pool.gateway());
        return response;
    }

    private ObjectNode requestAddress(JsonNode request) throws IOException {
        var pool = new AddressPool(request.path("PoolID").asText());
        String address = request.path("Address").asText();
        Optional<IpAddress> desired = address.isEmpty() ? Optional.empty() : Optional.of(IpAddress.parse(address));
        Optional<DockerNetwork> network = networks.byPool(pool.id());
        // No network uses this pool yet. Docker is normally creating the network, and is reserving a user-specified
        // gateway or auxiliary address.
        if (network.isEmpty()) {
            // A request without a specific address allocates one for a container. The network must already exist in
            // that case, so report it as unknown.
            if (desired.isEmpty()) {
                throw DockerNetworks.unknown("with address pool " + pool.id());
            }
            if (!pool.isGateway(desired.get())) {
                throw new IllegalArgumentException(desired.get()
                        + " cannot be reserved: only the gateway "
                        + pool.gateway().split("/", 2)[0] + " can be specified, and it is optional");
            }
            return object().put("Address", pool.gateway());
        }
        Attachment reserved =
                attachments.reserve(network.get().id(), desired.map(List::of).orElse(List.of()));
        IpAddress ipv4 = reserved.addresses().stream()
                .filter(IpAddress::isIpv4)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "network " + network.get().name() + " has no IPv4 subnet, which Docker needs"));
        return object().put(
                        "Address",
                        NetworkDriver.withPrefix(networks.overlay(network.get().id()), ipv4));
    }
}
