package io.dunlin.node.edge.gateway;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.edge.gateway.HostAccess.Way;
import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.io.linux.internal.EchoSocket;
import io.dunlin.vxlan.io.linux.internal.ForeignSockets;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.util.random.RandomGenerator;

/** Opens all the host sockets of a node's gateways. Confined to the {@link HostSockets} thread. */
final class Dialer {
    private static final PrintableLog LOG = PrintableLog.of(Dialer.class);

    private final Platform platform;
    private final HostAccess host;
    private final RandomGenerator random;

    Dialer(Platform platform, HostAccess host, RandomGenerator random) {
        this.platform = platform;
        this.host = host;
        this.random = random;
    }

    /** Returns the way for a new flow that the {@link EgressPolicy} allows. */
    Way wayFor(GatewayClient client, int protocol, Flow flow, long nowNanos) throws IOException {
        return client.isRoutedElsewhere(flow.target(), nowNanos) ? Way.REFUSED : host.wayFor(client, protocol, flow);
    }

    /** Returns whether {@link HostAccess} would refuse a flow if it were new. */
    boolean isRefusedOnHost(GatewayClient client, int protocol, Flow flow) throws IOException {
        return host.wayFor(client, protocol, flow) == Way.REFUSED;
    }

    /** Returns how many retransmissions or probes in a row a socket's peer has left unanswered, or 0 if that is unknown. */
    int unanswered(Way way, SocketChannel channel) {
        return ask(way, channel, ForeignSockets::unanswered);
    }

    /** Returns how many written bytes a socket's peer has not acknowledged, or 0 if that is unknown. */
    int unacknowledged(Way way, SocketChannel channel) {
        return ask(way, channel, ForeignSockets::unacknowledged);
    }

    /** See {@link ForeignSockets#hasPeerClosed}. */
    boolean hasPeerClosed(Way way, SocketChannel channel) {
        return ask(way, channel, (local, remote) -> ForeignSockets.hasPeerClosed(local, remote) ? 1 : 0) > 0;
    }

    private interface Query {
        int ask(InetSocketAddress local, InetSocketAddress remote) throws IOException;
    }

    private int ask(Way way, SocketChannel channel, Query query) {
        try {
            var local = (InetSocketAddress) channel.getLocalAddress();
            var remote = (InetSocketAddress) channel.getRemoteAddress();
            return Linux.isAvailable() ? host.call(way, () -> query.ask(local, remote)) : 0;
        } catch (IOException e) {
            LOG.debug("cannot read the state of {}", channel, e); // It has just ended, or the kernel is an imitation.
            return 0;
        }
    }

    SocketChannel openTcp(Way way) throws IOException {
        return host.call(way, SocketChannel::open);
    }

    DatagramChannel openUdp(Way way, IpAddress target) throws IOException {
        var family = target.isIpv4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6;
        return host.call(way, () -> DatagramChannel.open(family));
    }

    EchoSocket openEcho(Way way, IpAddress target) throws IOException {
        int identifier = random.nextInt();
        return host.call(way, () -> platform.openEcho(target, identifier));
    }

    /**
     * Makes a socket delay the last segment of its handshake. If it is reset as soon as it has connected, the server never
     * accepts it.
     */
    static void makeHalfOpen(SocketChannel channel) throws IOException {
        disable(channel, "TCP_QUICKACK");
    }

    /** Turns off a Boolean option, if it exists. It is found by name, because not every JDK and platform has it. */
    @SuppressWarnings("unchecked")
    static void disable(NetworkChannel channel, String name) throws IOException {
        for (SocketOption<?> option : channel.supportedOptions()) {
            if (option.name().equals(name)) {
                channel.setOption((SocketOption<Boolean>) option, false);
            }
        }
    }
}
