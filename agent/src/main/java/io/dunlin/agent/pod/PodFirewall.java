package io.dunlin.agent.pod;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.options.PodOptions;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.routing.Decision;
import io.dunlin.kubernetes.routing.Reason;
import io.dunlin.kubernetes.routing.UnencryptedPeers;
import io.dunlin.kubernetes.routing.UnencryptedPeers.Direction;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.nio.routing.RefusedClient;
import io.dunlin.nio.routing.SharedAddress;
import io.dunlin.node.Problem;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes a pod's connections, and guards and records what the kernel carries. Thread-safe.
 *
 * <ol>
 *   <li>An outgoing connection goes where the {@link Dispatcher} decides.
 *   <li>A permissive pod admits every client of the kernel, and records it.
 *   <li>A strict pod admits only itself, and on its open ports whomever the rules allow. The {@link ProbeRelay} gets the rest.
 *   <li>No datagram is sent to a strict pod, because UDP is not encrypted.
 * </ol>
 */
final class PodFirewall implements HostFirewall, SharedAddress {
    private static final String UDP_DETAIL = "it is UDP";

    private final InetAddress own;
    private final PodOptions options;
    private final Supplier<ClusterView> view;
    private final Function<InetSocketAddress, Decision> dispatcher;
    private final PodRules rules;
    private final UnencryptedPeers unencrypted;
    private final ProbeRelay relay;
    private final HostConnections hostConnections = new HostConnections();
    private final LongAdder encrypted = new LongAdder();
    private final AtomicLong refused = new AtomicLong();
    private final FailingCalls failingCalls = new FailingCalls(System::nanoTime);
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile @Nullable InetSocketAddress latestRefused;

    PodFirewall(
            InetAddress own,
            PodOptions options,
            Supplier<ClusterView> view,
            Function<InetSocketAddress, Decision> dispatcher,
            PodRules rules,
            Executor threads) {
        this.own = own;
        this.options = options;
        this.view = view;
        this.dispatcher = dispatcher;
        this.rules = rules;
        this.unencrypted = new UnencryptedPeers(view, System::nanoTime, Console::warn);
        this.relay = new ProbeRelay(
                options.probes(),
                client -> onRefusal(client.client(), client.local().getPort()),
                threads,
                System::nanoTime);
    }

    @Override
    public Optional<SharedAddress> sharedAddress() {
        return Optional.of(this);
    }

    @Override
    public InetAddress address() {
        return own;
    }

    @Override
    public Choice choose(InetSocketAddress destination) throws SocketException {
        Decision decision = dispatcher.apply(destination);
        if (!(decision instanceof Decision.Refused)) {
            failingCalls.onSuccess(destination);
        }
        return switch (decision) {
            case Decision.Encrypted(var target) -> {
                encrypted.increment();
                // The overlay would check a host name against its own names.
                yield new Choice(
                        true,
                        new InetSocketAddress(IpAddress.of(target.getAddress()).toInetAddress(), target.getPort()));
            }
            case Decision.Local(var target) -> new Choice(false, target);
            case Decision.Unencrypted(var target, var peer, var reason, var detail) -> {
                unencrypted.add(Direction.TO, peer.getAddress(), peer.getPort(), reason, detail);
                yield new Choice(false, target);
            }
            case Decision.Refused(var message, boolean isFault) -> {
                if (isFault) {
                    failingCalls.onFailure(destination, message);
                    if (!hasWarned.getAndSet(true)) {
                        Console.warn("calls fail, because " + message);
                    }
                }
                throw new ConnectException("Connection refused: " + message);
            }
        };
    }

    @Override
    public <T> boolean admitConnection(int port, InetAddress client, T connection, Shutdown<T> shutdown) {
        if (client.equals(own)) {
            return true;
        }
        if (options.isStrict() && !(isOpen(port) && rules.admitsOutsider(IpProtocol.TCP, client, port))) {
            return false;
        }
        unencrypted.add(Direction.FROM, client, port, Reason.CALLED_WITHOUT_AGENT, "it did not use the overlay");
        return true;
    }

    @Override
    public void dismiss(RefusedClient client) throws IOException {
        relay.serve(client);
    }

    @Override
    public void onHostConnection(int port, InetSocketAddress client, Object connection) {
        hostConnections.add(port, client, connection);
    }

    /** Returns whether the program may hold a connection from the kernel with these ports and this client. */
    boolean hasHostConnection(int port, InetSocketAddress client) {
        return hostConnections.contains(port, client);
    }

    @Override
    public boolean admitDatagram(int port, InetAddress sender) {
        if (!wouldAdmitDatagram(port, sender)) {
            onRefusal(sender, port);
            return false;
        }
        if (!sender.equals(own)) {
            unencrypted.add(Direction.FROM, sender, port, Reason.UDP, UDP_DETAIL);
        }
        return true;
    }

    @Override
    public boolean wouldAdmitDatagram(int port, InetAddress sender) {
        return !options.isStrict()
                || sender.equals(own)
                || (isOpen(port) && rules.admitsOutsider(IpProtocol.UDP, sender, port));
    }

    @Override
    public boolean isWatched(InetAddress destination) {
        return !destination.isLoopbackAddress() && !destination.equals(own);
    }

    /** Checks a datagram. Connections are decided by {@link #choose}, except those to loopback. */
    @Override
    public void checkDestination(int sourcePort, InetSocketAddress destination) throws SocketException {
        if (!isWatched(destination.getAddress())) {
            return;
        }
        Optional<Pod> strict = view.get().member(destination.getAddress()).filter(Pod::isStrict);
        if (strict.isPresent()) {
            throw new ConnectException("pod " + strict.get().name() + " is strict, and UDP is not encrypted: use TCP");
        }
        unencrypted.add(Direction.TO, destination.getAddress(), destination.getPort(), Reason.UDP, UDP_DETAIL);
    }

    private boolean isOpen(int port) {
        return options.openPorts().contains(port);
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

    /** Returns the faults that have kept a call from being encrypted within the given time, the latest of a peer first. */
    List<Problem> problems(Duration within) {
        var problems = new ArrayList<Problem>();
        unencrypted.faults(within).reversed().forEach(entry -> problems.add(PodProblems.ofClearText(entry)));
        failingCalls.latestCause(within).map(PodProblems::ofFailedCall).ifPresent(problems::add);
        return problems;
    }

    UnencryptedPeers unencrypted() {
        return unencrypted;
    }

    /** Returns the number of outgoing connections that took the overlay. */
    long encrypted() {
        return encrypted.sum();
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
