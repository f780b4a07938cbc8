package io.dunlin.node.network.endpoints;

import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.services.KernelSocket;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Probes the {@link InheritedConnections} of a network's new endpoints in the background. To list the sockets of one
 * namespace, the kernel scans the connection table of the whole host, which takes longer than the rest of an attach.
 * Thread-safe.
 */
public final class ConnectionProbes {
    private static final int ENOENT = 2;
    private static final int EINVAL = 22;

    private final NodeEnvironment env;

    /** Keeps the scans after a restart with many workloads on one core. */
    private final ReentrantLock scanning = new ReentrantLock();

    public ConnectionProbes(NodeEnvironment env) {
        this.env = env;
    }

    /** Starts probing, unless the workload has never had a connection. The arguments are those of the probes. */
    public void start(Attachment endpoint, Predicate<IpAddress> isTranslated, Consumer<byte[]> toWorkload) {
        // A loose device is for a container that has not started yet.
        if (endpoint.device() instanceof MemoryDevice
                || endpoint.options().looseDevice().isPresent()) {
            return;
        }
        if (inNamespace(endpoint, KernelSocket::hasHadTcpConnections, false)) {
            env.supervisor()
                    .complete(
                            "dunlin-inherited-connections-" + endpoint.name(),
                            () -> InheritedConnections.probe(
                                    () -> list(endpoint), endpoint::staysAttachedFor, isTranslated, toWorkload));
        }
    }

    private InheritedConnections list(Attachment endpoint) {
        List<IpAddress> addresses = endpoint.spec().addresses();
        Predicate<KernelSocket> isRelevant =
                socket -> socket.state() == KernelSocket.LISTEN || addresses.contains(socket.address());
        scanning.lock();
        try {
            List<KernelSocket> found = inNamespace(endpoint, () -> KernelSocket.read("tcp", isRelevant), List.of());
            return new InheritedConnections(found, addresses);
        } finally {
            scanning.unlock();
        }
    }

    private <T> T inNamespace(Attachment endpoint, Callable<T> code, T fallback) {
        try {
            return env.platform().callBrieflyInNamespace(endpoint.spec().place(), code);
        } catch (IOException e) {
            if (!hasWorkloadEnded(e)) {
                env.errors().record("cannot list the connections of a new endpoint", e);
            }
            return fallback;
        }
    }

    /** Returns whether a namespace could not be entered because it is gone. During its deletion, its path is a plain file. */
    static boolean hasWorkloadEnded(IOException failure) {
        return failure instanceof LinuxException linux && (linux.errno() == ENOENT || linux.errno() == EINVAL);
    }
}
