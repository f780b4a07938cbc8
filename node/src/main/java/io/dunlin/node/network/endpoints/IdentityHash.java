package io.dunlin.node.network.endpoints;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.wire.MacAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32;

/** Derives the MAC address by which other nodes tell an endpoint from earlier holders of its addresses. */
public final class IdentityHash {
    private IdentityHash() {}

    /**
     * Returns the same address for the same identity, so that an endpoint stays reachable while its node restarts. The
     * hash guards against accidents only: a node that can choose an identity has no need for a collision.
     */
    public static long macOf(EndpointSpec spec, EndpointOptions options) {
        List<String> identity = List.of(
                spec.name(),
                options.reservation().orElse(""),
                Objects.requireNonNullElse(spec.service(), ""),
                new TreeMap<>(options.labels()).toString());
        var hash = new CRC32();
        hash.update(String.join("\n", identity).getBytes(StandardCharsets.UTF_8));
        return MacAddress.ofIdentity((int) hash.getValue());
    }
}
