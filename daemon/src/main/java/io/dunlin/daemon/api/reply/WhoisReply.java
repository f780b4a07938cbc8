package io.dunlin.daemon.api.reply;

import io.dunlin.node.Caller;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking up an address. Exactly one of {@code caller} and {@code reason} is present.
 *
 * @param address the address, in canonical form and without a port
 * @param caller the endpoint that has the address
 * @param reason a human-readable explanation of why the address identifies no endpoint
 */
public record WhoisReply(
        String address, @Nullable Endpoint caller, @Nullable String reason) {
    /**
     * The JSON form of a {@link Caller}.
     *
     * @param node the endpoint's node, or an empty string for a static endpoint
     * @param labels the labels, sorted by key
     */
    public record Endpoint(
            String endpoint,
            String node,
            String network,
            List<String> services,
            Map<String, String> labels,
            List<String> addresses,
            boolean encrypted,
            boolean verified) {
        public Endpoint {
            labels = Collections.unmodifiableMap(new TreeMap<>(labels));
        }
    }

    public static WhoisReply of(IpAddress address, Caller caller) {
        var endpoint = new Endpoint(
                caller.endpoint(),
                caller.node(),
                caller.network(),
                caller.services(),
                caller.labels(),
                caller.addresses().stream().map(IpAddress::toString).toList(),
                caller.isEncrypted(),
                caller.isVerified());
        return new WhoisReply(address.toString(), endpoint, null);
    }

    public static WhoisReply unknown(IpAddress address, String reason) {
        return new WhoisReply(address.toString(), null, reason);
    }
}
