package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.rpc.Tunnels;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.HttpProxy;
import io.dunlin.links.LinkDialer;
import io.dunlin.links.LinkServer;
import io.dunlin.links.LinkSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Carries a node's connections to its managers over the manager service of links, and passes the links that arrive at
 * the managers' port to the running overlay node. Thread-safe.
 */
public final class LinkTunnels implements Tunnels {
    private final LinkDialer dialer;
    private final @Nullable HttpProxy proxy;

    /** The link server of the overlay node, or null while none is running. */
    private volatile @Nullable LinkServer server;

    public LinkTunnels(LinkSettings settings, Host host) {
        this.dialer = new LinkDialer(settings, host.nanoClock(), host.random());
        this.proxy = settings.proxy();
    }

    static HostPort hostPort(InetSocketAddress address) {
        return new HostPort(address.getHostString(), address.getPort());
    }

    void setServer(@Nullable LinkServer running) {
        server = running;
    }

    @Override
    public Socket open(InetSocketAddress member, Duration timeout) throws IOException {
        // A proxy or a TLS front end may need the name, which in turn may have other addresses than this one.
        List<HostPort> targets = member.isUnresolved() || hasProxyFor(member)
                ? List.of(hostPort(member))
                : List.of(hostPort(member), new HostPort(member.getAddress().getHostAddress(), member.getPort()));
        return dialer.dialManager(targets, timeout);
    }

    @Override
    public boolean hasProxyFor(InetSocketAddress member) {
        return proxy != null && proxy.serves(hostPort(member));
    }

    @Override
    public boolean accept(Socket connection, int firstByte) {
        LinkServer running = server;
        if (running == null || !LinkServer.isPreamble(firstByte)) {
            return false;
        }
        running.accept(connection.getChannel(), new byte[] {(byte) firstByte});
        return true;
    }
}
