package io.dunlin.gossip.netty;

import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import org.jspecify.annotations.Nullable;

/** A UDP socket and a TCP server socket that are bound to the same address and port. */
record BoundPorts(DatagramChannel packets, ServerSocketChannel streams, InetSocketAddress address) {
    /**
     * The requested UDP receive buffer size, enough for 1,400 full packets. The operating system may impose a lower
     * limit.
     */
    static final int RECEIVE_BUFFER = 2 << 20;

    private static final int BACKLOG = 128;

    /** The number of attempts to find a free port. A port that is free for UDP is nearly always free for TCP too. */
    private static final int TRIES = 16;

    /**
     * Binds both sockets.
     *
     * @param listen the address to bind; port 0 selects a port that is free for both protocols
     */
    static BoundPorts open(InetSocketAddress listen) throws IOException {
        for (int attempt = 1; ; attempt++) {
            DatagramChannel packets = bindPackets(listen);
            try {
                var address = (InetSocketAddress) packets.getLocalAddress();
                return new BoundPorts(packets, bindStreams(address), address);
            } catch (BindException e) {
                packets.close();
                if (listen.getPort() != 0 || attempt == TRIES) {
                    throw bindFailure(listen, "TCP", e);
                }
            } catch (IOException e) {
                packets.close();
                throw bindFailure(listen, "TCP", e);
            }
        }
    }

    private static DatagramChannel bindPackets(InetSocketAddress address) throws IOException {
        StandardProtocolFamily family = family(address);
        DatagramChannel channel = family == null ? DatagramChannel.open() : DatagramChannel.open(family);
        try {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER);
            return channel.bind(address);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw bindFailure(address, "UDP", e);
        }
    }

    private static ServerSocketChannel bindStreams(InetSocketAddress address) throws IOException {
        StandardProtocolFamily family = family(address);
        ServerSocketChannel channel = family == null ? ServerSocketChannel.open() : ServerSocketChannel.open(family);
        try {
            return channel.bind(address, BACKLOG);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Returns the protocol family of an address, or null for the dual-stack wildcard {@code ::}, which also accepts
     * IPv4.
     */
    private static @Nullable StandardProtocolFamily family(InetSocketAddress address) {
        InetAddress ip = address.getAddress();
        if (ip instanceof Inet4Address) {
            return StandardProtocolFamily.INET;
        }
        return ip != null && ip.isAnyLocalAddress() ? null : StandardProtocolFamily.INET6;
    }

    private static IOException bindFailure(InetSocketAddress address, String protocol, Exception cause) {
        String remedy = cause instanceof BindException
                        && String.valueOf(cause.getMessage()).contains("in use")
                ? "another program is using the port; choose a different one, or 0 for any free port"
                : "the address must belong to this host, and this user must be allowed to bind the port";
        return new IOException(
                "gossip cannot listen on " + HostPort.text(address) + " (" + protocol + "): " + cause.getMessage()
                        + ": " + remedy,
                cause);
    }
}
