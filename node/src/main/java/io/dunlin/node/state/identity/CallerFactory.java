package io.dunlin.node.state.identity;

import io.dunlin.node.Caller;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;

/** Creates {@link Caller}s. Their constructor is not public, because it is not part of the API. */
@FunctionalInterface
public interface CallerFactory {
    /**
     * Creates a caller.
     *
     * @param isGranted whether the identity is verified, provided that the network is encrypted
     */
    Caller create(
            String endpoint,
            String node,
            NetworkSpec network,
            List<String> services,
            Map<String, String> labels,
            List<IpAddress> addresses,
            boolean isGranted);
}
