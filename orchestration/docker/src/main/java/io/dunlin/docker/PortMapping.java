package io.dunlin.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A host port that is forwarded to a container port, as with {@code docker run --publish}.
 *
 * @param protocol the IP protocol number
 * @param address the host address to bind, or empty for all addresses
 * @param published the host port, or 0 for any free port
 * @param target the container port
 */
record PortMapping(int protocol, String address, int published, int target) {
    private static final String ANY_IPV4 = "0.0.0.0";

    /** Parses Docker's port map. Separate IPv4 and IPv6 wildcard entries for the same port are merged. */
    static List<PortMapping> all(JsonNode ports) {
        var all = new LinkedHashSet<PortMapping>();
        for (JsonNode port : ports) {
            String address = port.path("HostIP").asText();
            all.add(new PortMapping(
                    port.path("Proto").asInt(),
                    address.equals(ANY_IPV4) || address.equals("::") ? "" : address,
                    port.path("HostPort").asInt(),
                    port.path("Port").asInt()));
        }
        return List.copyOf(all);
    }

    /**
     * Returns this mapping as a port that is published only on the local host.
     *
     * @throws IllegalArgumentException if the port cannot be published
     */
    PublishedPort onHost() {
        @Nullable IpAddress at = address.isEmpty() ? null : IpAddress.parse(address);
        return new PublishedPort(protocol, at, published, target, true, PortOptions.DEFAULT);
    }

    ObjectNode toJson() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("Proto", protocol)
                .put("HostIP", address)
                .put("HostPort", published)
                .put("Port", target);
    }
}
