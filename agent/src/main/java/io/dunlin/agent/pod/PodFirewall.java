package io.dunlin.agent.pod;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.options.PodOptions;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.routing.UnencryptedPeers.Direction;
import io.dunlin.nio.routing.RefusedClient;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Guards and records what the kernel carries to the member, and its datagrams to others. Thread-safe.
 *
 * <ol>
 *   <li>A permissive pod admits every client of the kernel, and records it.
 *   <li>A strict pod admits, on its open ports, whomever the rules allow. The {@link ProbeRelay} gets the rest.
 *   <li>No datagram is sent to a strict pod or its Service, because UDP is not encrypted.
 * </ol>
 */
final class PodFirewall {
    private final PodOptions options;
    private final Supplier<ClusterView> view;
    private final PodRules rules;
    private final ClearText clearText;
    private final ProbeRelay relay;
    private final HostConnections hostConnections;
    private final AtomicLong refused = new AtomicLong();
    private volatile @Nullable InetSocketAddress latestRefused;

    PodFirewall(
            PodOptions options,
            Supplier<ClusterView> view,
            PodRules rules,
            ClearText clearText,
            HostConnections hostConnections,
            Executor threads) {
        this.hostConnections = hostConnections;
        this.options = options;
        this.view = view;
        this.rules = rules;
        this.clearText = clearText;
        this.relay = new ProbeRelay(options.probes(), this::onRefusal, threads, System::nanoTime);
    }

    /** Returns whether the program gets a connection from another pod. If not, it must be {@linkplain #dismiss dismissed}. */
    boolean admitConnection(int port, InetAddress client) {
        if (options.isStrict() && !(isOpen(port) && rules.admitsOutsider(IpProtocol.TCP, client, port))) {
            return false;
        }
        clearText.onClient(client, port);
        return true;
    }

    void dismiss(RefusedClient client) throws IOException {
        relay.serve(client);
    }

    void onHostConnection(int port, InetSocketAddress client, Object connection) {
        hostConnections.add(port, client, connection);
    }

    /** Returns whether the program may hold a connection from the kernel with these ports and this client. */
    boolean hasHostConnection(int port, InetSocketAddress client) {
        return hostConnections.contains(port, client);
    }

    boolean admitDatagram(int port, InetAddress sender) {
        if (!wouldAdmitDatagram(port, sender)) {
            onRefusal(sender, port);
            return false;
        }
        clearText.onDatagram(Direction.FROM, sender, port);
        return true;
    }

    boolean wouldAdmitDatagram(int port, InetAddress sender) {
        return !options.isStrict() || (isOpen(port) && rules.admitsOutsider(IpProtocol.UDP, sender, port));
    }

    /** Checks a datagram that leaves the pod. */
    void checkDatagram(InetSocketAddress destination) throws SocketException {
        Optional<String> strict = view.get().strictReceiver(destination.getAddress());
        if (strict.isPresent()) {
            throw new ConnectException(strict.get() + " is strict, and UDP is not encrypted: use TCP");
        }
        clearText.onDatagram(Direction.TO, destination.getAddress(), destination.getPort());
    }

    private boolean isOpen(int port) {
        return options.openPorts().contains(port);
    }

    /** A member's request is refused only after it has crossed the network. */
    private void onRefusal(RefusedClient client) {
        if (view.get().member(client.client()).isPresent()) {
            clearText.onClient(client.client(), client.local().getPort());
        }
        onRefusal(client.client(), client.local().getPort());
    }

    private void onRefusal(InetAddress client, int port) {
        latestRefused = new InetSocketAddress(client, port);
        if (refused.getAndIncrement() == 0) {
            Console.warn("this strict pod has refused its first outsider, "
                    + latestRefusal().orElse("")
                    + ": unless that is a TCP probe, make it a member, or add "
                    + (isOpen(port) ? "outside:" + port + " to DUNLIN_ALLOW_FROM" : "DUNLIN_HOST_PORT=" + port));
        }
    }

    void tick() {
        relay.tick();
    }

    /** Returns the number of connections and datagrams that a strict pod has kept from its program. */
    long refused() {
        return refused.get();
    }

    Optional<String> latestRefusal() {
        return Optional.ofNullable(latestRefused)
                .map(client -> view.get()
                                .nameOf(client.getAddress())
                                .orElse(client.getAddress().getHostAddress()) + " on port " + client.getPort());
    }
}
