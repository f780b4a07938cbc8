package io.dunlin.agent.launch;

import io.dunlin.agent.patch.Overlay;
import io.dunlin.node.Caller;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Answers the application's calls of {@code AgentCaller.of}, in JDK types, which are the only ones that both class
 * loaders see. Thread-safe.
 *
 * @param overlay the JVM's endpoint
 */
record CallerLookup(OverlayNetwork network, Overlay overlay)
        implements BiFunction<InetSocketAddress, InetSocketAddress, Optional<Map<String, Object>>> {
    @Override
    public Optional<Map<String, Object>> apply(InetSocketAddress local, InetSocketAddress remote) {
        boolean isOnOverlay =
                overlay.addresses().stream().anyMatch(own -> own.address().equals(local.getAddress()));
        return isOnOverlay ? network.caller(local, remote).map(CallerLookup::properties) : Optional.empty();
    }

    private static Map<String, Object> properties(Caller caller) {
        return Map.of(
                "endpoint", caller.endpoint(),
                "node", caller.node(),
                "network", caller.network(),
                "services", caller.services(),
                "labels", caller.labels(),
                "addresses",
                        caller.addresses().stream()
                                .map(IpAddress::toInetAddress)
                                .toList(),
                "encrypted", caller.isEncrypted(),
                "verified", caller.isVerified());
    }
}
