package io.dunlin.gossip.sockets;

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
import java.nio.channels.spi.SelectorProvider;
import org.jspecify.annotations.Nullable;

/** A UDP socket and a TCP server socket that are bound to the same address and port. */
record BoundPorts(DatagramChannel packets, ServerSocketChannel streams, InetSocketAddress address) {
    /**
     * The requested UDP receive buffer size, enough for 1,400 full packets. The operating system may impose a lower
     * limit.
     */
    static final int RECEIVE_BUFFER = 2 << 20;

    /** Linux's default limit. Each peer leaves one connection here to learn that this process is only paused. */
    private static final int BACKLOG = 4096;

    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    /** The number of attempts to find a free port. A port that is free for UDP is nearly always free for TCP too. */
    private static final int TRIES = 16;

    /**
     * Binds both sockets.
     *
     * @param listen the address to bind; port 0 selects a port that is free for both protocols
     * @throws BindException if the UDP or TCP port is in use; any other failure is a plain {@link IOException}
     */
    static BoundPorts open(SelectorProvider provider, InetSocketAddress listen) throws IOException {
        for (int attempt = 1; ; attempt++) {
            DatagramChannel packets = bindPackets(provider, listen);
            try {
                var address = (InetSocketAddress) packets.getLocalAddress();
                return new BoundPorts(packets, bindStreams(provider, address), address);
            } catch (BindException e) {
                packets.close();
                if (listen.getPort() != 0 || attempt == TRIES) {
                    throw bindFailure(provider, listen, "TCP", e);
                }
            } catch (IOException e) {
                packets.close();
                throw bindFailure(provider, listen, "TCP", e);
            }
        }
    }

    private static DatagramChannel bindPackets(SelectorProvider provider, InetSocketAddress address)
            throws IOException {
        DatagramChannel channel = openPackets(provider, address);
        try {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER);
            return channel.bind(address);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw bindFailure(provider, address, "UDP", e);
        }
    }

    private static DatagramChannel openPackets(SelectorProvider provider, InetSocketAddress address)
            throws IOException {
        StandardProtocolFamily family = family(address);
        return family == null ? provider.openDatagramChannel() : provider.openDatagramChannel(family);
    }

    private static ServerSocketChannel bindStreams(SelectorProvider provider, InetSocketAddress address)
            throws IOException {
        StandardProtocolFamily family = family(address);
        ServerSocketChannel channel =
                family == null ? provider.openServerSocketChannel() : provider.openServerSocketChannel(family);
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

    private static IOException bindFailure(
            SelectorProvider provider, InetSocketAddress address, String protocol, Exception cause) {
        String message =
                "gossip cannot listen on " + HostPort.text(address) + " (" + protocol + "): " + cause.getMessage();
        IOException failure = cause instanceof BindException refused && isInUse(provider, address, refused)
                ? new BindException(
                        message + ": another program is using the port; choose a different one, or 0 for any free port")
                : new IOException(message
                        + ": the address must belong to this host, and this user must be allowed to bind the port");
        failure.initCause(cause);
        return failure;
    }

    /**
     * Returns whether a bind failed because the port is in use. The JDK throws the same exception for a foreign address
     * and a privileged port, and its message is in the user's language, so these two causes are ruled out instead.
     */
    private static boolean isInUse(SelectorProvider provider, InetSocketAddress address, BindException failure) {
        if (String.valueOf(failure.getMessage()).contains("in use")) {
            return true;
        }
        if (address.getPort() < FIRST_UNPRIVILEGED_PORT) {
            return false;
        }
        try (DatagramChannel probe = openPackets(provider, address)) {
            probe.bind(new InetSocketAddress(address.getAddress(), 0));
            return true;
        } catch (IOException e) {
            failure.addSuppressed(e);
            return false;
        }
    }
}
