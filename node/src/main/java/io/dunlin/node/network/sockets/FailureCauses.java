package io.dunlin.node.network.sockets;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.Optional;

/**
 * Names the cause of a failure for the exceptions of an endpoint's sockets. No method may wait, because they run on
 * event loops and under the lock of the socket stack.
 */
public interface FailureCauses {
    Optional<String> ofRefusal(IpAddress from, IpAddress to, int port);

    Optional<String> ofTimeout(IpAddress to);

    Optional<String> ofMissingName(String host);
}
