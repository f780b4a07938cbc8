package io.dunlin.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A Docker network on this host.
 *
 * @param id Docker's network ID
 * @param pool the ID of the network's {@link AddressPool}
 * @param name the name of the corresponding overlay network, or empty if not yet known. The name is available from
 *     Docker only after the network has been created
 * @param encryption what {@code --opt encrypted} or {@code --opt plaintext} asks for
 * @param isMesh whether published container ports are opened on all hosts (routing mesh)
 * @param mtu the overlay MTU in bytes, or 0 to derive it from the underlay
 * @param isStandIn whether the node created the network, as one of its {@link io.dunlin.docker.engine.StandIns}
 * @param hasMulticast whether the network was created with {@code --opt multicast}
 * @param egress the overlay network's egress rules when it was last joined, or null. A restart forgets a network that a command has
 *     created, but its containers keep running
 */
record DockerNetwork(
        String id,
        String pool,
        String name,
        NetworkSpec.Encryption encryption,
        boolean isInternal,
        boolean isMesh,
        int mtu,
        boolean isStandIn,
        boolean hasMulticast,
        @Nullable GatewayRules egress) {
    DockerNetwork(
            String id,
            String pool,
            String name,
            NetworkSpec.Encryption encryption,
            boolean isInternal,
            boolean isMesh,
            int mtu,
            boolean isStandIn,
            boolean hasMulticast) {
        this(id, pool, name, encryption, isInternal, isMesh, mtu, isStandIn, hasMulticast, null);
    }

    DockerNetwork named(String overlay) {
        return new DockerNetwork(
                id, pool, overlay, encryption, isInternal, isMesh, mtu, isStandIn, hasMulticast, egress);
    }

    DockerNetwork egress(@Nullable GatewayRules rules) {
        return new DockerNetwork(id, pool, name, encryption, isInternal, isMesh, mtu, isStandIn, hasMulticast, rules);
    }

    /**
     * Returns the meaning of the two options.
     *
     * @throws IllegalArgumentException if both are set
     */
    static NetworkSpec.Encryption encryption(boolean isEncrypted, boolean isPlaintext) {
        if (isEncrypted && isPlaintext) {
            throw new IllegalArgumentException(
                    "--opt encrypted, with any value, contradicts --opt plaintext: omit one");
        }
        if (isPlaintext) {
            return NetworkSpec.Encryption.PLAINTEXT;
        }
        return isEncrypted ? NetworkSpec.Encryption.REQUIRED : NetworkSpec.Encryption.DEFAULT;
    }

    /** Returns the overlay network's specification. The name must be known. */
    NetworkSpec spec() {
        NetworkSpec spec = NetworkSpec.named(name).mtu(mtu);
        Optional<Cidr> subnet = new AddressPool(pool).subnet();
        spec = subnet.isPresent() ? spec.subnet(subnet.get().toString()) : spec;
        spec = isInternal ? spec.internal() : spec;
        return switch (encryption) {
            case DEFAULT, LOOPBACK -> spec;
            case REQUIRED -> spec.encrypted();
            case PLAINTEXT -> spec.plaintext();
        };
    }

    NetworkOptions options() {
        NetworkOptions options = hasMulticast ? NetworkOptions.DEFAULT.multicast() : NetworkOptions.DEFAULT;
        return egress == null ? options : options.egress(egress);
    }

    ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("id", id)
                .put("pool", pool)
                .put("name", name)
                .put("encrypted", encryption == NetworkSpec.Encryption.REQUIRED)
                .put("plaintext", encryption == NetworkSpec.Encryption.PLAINTEXT)
                .put("internal", isInternal)
                .put("mesh", isMesh)
                .put("mtu", mtu);
        if (hasMulticast) {
            json.put("multicast", true);
        }
        if (egress != null) {
            json.put("egress", egress.encode());
        }
        return isStandIn ? json.put("standIn", true) : json;
    }

    static DockerNetwork of(JsonNode json) {
        return new DockerNetwork(
                json.path("id").asText(),
                json.path("pool").asText(),
                json.path("name").asText(),
                encryption(
                        json.path("encrypted").asBoolean(),
                        json.path("plaintext").asBoolean()),
                json.path("internal").asBoolean(),
                json.path("mesh").asBoolean(),
                json.path("mtu").asInt(),
                json.path("standIn").asBoolean(),
                json.path("multicast").asBoolean(),
                json.has("egress") ? GatewayRules.decode(json.path("egress").asText()) : null);
    }
}
