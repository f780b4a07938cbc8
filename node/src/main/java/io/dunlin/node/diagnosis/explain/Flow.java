package io.dunlin.node.diagnosis.explain;

import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;

/**
 * The traffic from a local endpoint to one port of one backend.
 *
 * @param client the identity of the source
 * @param backend the identity of the destination
 * @param address the backend's own address
 * @param port the backend's own port
 */
record Flow(LocalEndpoint source, Identity client, Identity backend, IpAddress address, Port port) {
    IpAddress sourceAddress() {
        return source.addressLike(address).orElseThrow();
    }

    /** Returns whether the backend is a static remote, whose VTEP is not a node of the cluster. */
    boolean isStatic() {
        return backend.node().isEmpty();
    }

    /** Asks the backend's node about this flow. */
    Reply<BackendAnswer> ask(NodeView node, Duration timeout) throws InterruptedException {
        return isStatic()
                ? new Reply<>(null, false, backend.endpoint() + " is a static remote, which cannot be asked")
                : Reply.to(
                        node,
                        backend.node(),
                        new Query.OfBackend(source.vni(), sourceAddress(), address, port),
                        BackendAnswer::decode,
                        timeout);
    }
}
