package io.dunlin.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.NetworkOptions;

/**
 * A Docker network on this host.
 *
 * @param id Docker's network ID
 * @param pool the ID of the network's {@link AddressPool}
 * @param name the name of the corresponding overlay network, or empty if not yet known. The name is available from
 *     Docker only after the network has been created
 * @param isMesh whether published container ports are opened on all hosts (routing mesh)
 * @param mtu the overlay MTU in bytes, or 0 to derive it from the underlay
 * @param isStandIn whether the node created the network, as one of its {@link io.dunlin.docker.engine.StandIns}
 * @param hasMulticast whether the network was created with {@code --opt multicast}
 */
record DockerNetwork(
        String id,
        String pool,
        String name,
        boolean isEncrypted,
        boolean isInternal,
        boolean isMesh,
        int mtu,
        boolean isStandIn,
        boolean hasMulticast) {
    DockerNetwork named(String overlay) {
        return new DockerNetwork(id, pool, overlay, isEncrypted, isInternal, isMesh, mtu, isStandIn, hasMulticast);
    }

    NetworkOptions options() {
        return hasMulticast ? NetworkOptions.DEFAULT.multicast() : NetworkOptions.DEFAULT;
    }

    ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("id", id)
                .put("pool", pool)
                .put("name", name)
                .put("encrypted", isEncrypted)
                .put("internal", isInternal)
                .put("mesh", isMesh)
                .put("mtu", mtu);
        if (hasMulticast) {
            json.put("multicast", true);
        }
        return isStandIn ? json.put("standIn", true) : json;
    }

    static DockerNetwork of(JsonNode json) {
        return new DockerNetwork(
                json.path("id").asText(),
                json.path("pool").asText(),
                json.path("name").asText(),
                json.path("encrypted").asBoolean(),
                json.path("internal").asBoolean(),
                json.path("mesh").asBoolean(),
                json.path("mtu").asInt(),
                json.path("standIn").asBoolean(),
                json.path("multicast").asBoolean());
    }
}
