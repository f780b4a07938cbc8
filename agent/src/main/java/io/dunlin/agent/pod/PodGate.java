package io.dunlin.agent.pod;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.nio.routing.HostFirewall.Shutdown;
import io.dunlin.nio.routing.PendingRoute;
import io.dunlin.nio.routing.RefusedClient;
import io.dunlin.nio.routing.SharedAddress;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the program's sockets and a {@link PodMember} that may not exist. Thread-safe.
 *
 * <ol>
 *   <li>Traffic within the pod passes, and starts nothing, so a probe never takes the server's place.
 *   <li>The first socket that could leave the pod, or be reached from outside, claims the membership.
 *   <li>A connection stays pending until the member has started. A listener or a datagram waits for that.
 *   <li>If the JVM steps aside instead, everything passes.
 * </ol>
 */
final class PodGate implements HostFirewall, SharedAddress {
    private final InetAddress own;
    private final Membership membership;

    private @Nullable Supervisor supervisor; // Guarded by this.

    PodGate(InetAddress own, Membership membership) {
        this.own = own;
        this.membership = membership;
    }

    private @Nullable PodFirewall awaitFirewall() {
        PodMember member = membership.await().orElse(null);
        return member == null ? null : member.firewall();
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
    public Optional<SocketStack> sockets() {
        return membership.member().map(PodMember::sockets);
    }

    @Override
    public synchronized Supervisor supervisor() {
        if (supervisor == null) {
            Supervisor created = Supervisor.standalone();
            membership.whenSettled(() -> membership.member().ifPresent(member -> member.include(created)));
            supervisor = created;
        }
        return supervisor;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void prepareListener() {
        var _ = membership.await();
    }

    @Override
    public void choose(InetSocketAddress destination, PendingRoute route) {
        if (destination.getAddress().equals(own)) {
            route.decide(new Choice(false, destination));
            return;
        }
        membership.claim();
        membership.whenSettled(() -> membership
                .member()
                .ifPresentOrElse(
                        member -> member.calls().route(destination, route),
                        () -> route.decide(new Choice(false, destination))));
    }

    @Override
    public <T> boolean admitConnection(int port, InetAddress client, T connection, Shutdown<T> shutdown) {
        PodFirewall current = client.equals(own) ? null : awaitFirewall();
        return current == null || current.admitConnection(port, client);
    }

    @Override
    public void dismiss(RefusedClient client) throws IOException {
        PodMember member = membership.await().orElse(null);
        if (member == null || member.takeProof(client.local().getPort(), client.remote())) {
            client.connection().close();
        } else {
            member.firewall().dismiss(client);
        }
    }

    @Override
    public boolean isInternal(int port, InetSocketAddress client) {
        return membership
                .member()
                .filter(member -> member.isInboundProof(port, client))
                .isPresent();
    }

    @Override
    public void onHostConnection(int port, InetSocketAddress client, Object connection) {
        membership.member().ifPresent(member -> member.firewall().onHostConnection(port, client, connection));
    }

    @Override
    public boolean admitDatagram(int port, InetAddress sender) {
        PodFirewall current = sender.equals(own) ? null : awaitFirewall();
        return current == null || current.admitDatagram(port, sender);
    }

    @Override
    public boolean wouldAdmitDatagram(int port, InetAddress sender) {
        PodFirewall current = sender.equals(own) ? null : awaitFirewall();
        return current == null || current.wouldAdmitDatagram(port, sender);
    }

    @Override
    public boolean isWatched(InetAddress destination) {
        return !destination.isLoopbackAddress() && !destination.isAnyLocalAddress() && !destination.equals(own);
    }

    /** Checks a datagram. Connections are decided by {@link #choose}, except those to loopback. */
    @Override
    public void checkDestination(int sourcePort, InetSocketAddress destination) throws SocketException {
        PodFirewall current = isWatched(destination.getAddress()) ? awaitFirewall() : null;
        if (current != null) {
            current.checkDatagram(destination);
        }
    }
}
