package io.dunlin.node.diagnosis.explain;

import io.dunlin.node.edge.host.HostSockets.NamespaceRunner;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.errors.SocketError;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The result of a real attempt to reach a port. A TCP connection is closed at once, and UDP gets one datagram with a
 * newline. It is not empty, because the JDK would not send that, and some servers take it for the end of their input.
 *
 * @param error the exception's message, if the outcome is {@link Outcome#ERROR}
 */
record Attempt(Outcome outcome, String error) {
    static final Attempt SKIPPED = new Attempt(Outcome.SKIPPED, "");

    /** Long enough for one retransmission of a SYN, and for its answer on a slow path. */
    static final Duration TCP_TIMEOUT = Duration.ofMillis(2500);
    /** Shorter, because silence is the usual response to a meaningless datagram. */
    static final Duration UDP_TIMEOUT = Duration.ofMillis(700);

    private static final byte PAYLOAD = '\n';

    /** The position of a constant is its code on the wire. */
    enum Outcome {
        /** The client has no sockets that the node could use. */
        SKIPPED,
        /** The connection was established, or the datagram got a reply. */
        ACCEPTED,
        /** A RST or an ICMP port unreachable error came back. */
        REFUSED,
        SILENT,
        ERROR
    }

    private interface Exchange {
        void run() throws IOException;
    }

    static Duration timeoutOf(Port port) {
        return port.isTcp() ? TCP_TIMEOUT : UDP_TIMEOUT;
    }

    /** Connects with the sockets and from the address of a local endpoint, as its workload would. */
    static Attempt from(NodeView node, LocalEndpoint source, IpAddress to, Port port, Duration timeout) {
        var remote = new InetSocketAddress(to.toInetAddress(), port.number());
        SocketStack stack = source.sockets();
        if (stack != null) {
            return of(() -> withStack(stack, remote, port, timeout));
        }
        if (!source.hasNamespace()) {
            return SKIPPED;
        }
        var namespace = new NamespaceRunner() {
            @Override
            public <T> T call(Callable<T> code) throws IOException {
                return node.callInNamespace(source.spec().place(), code);
            }
        };
        var local = new InetSocketAddress(source.addressLike(to).orElseThrow().toInetAddress(), 0);
        return of(() -> withKernel(namespace, local, remote, port, timeout));
    }

    /** Connects from the node's host, outside the overlay. */
    static Attempt fromHost(NamespaceRunner host, IpAddress to, Port port) {
        var remote = new InetSocketAddress(to.toInetAddress(), port.number());
        return of(() -> withKernel(host, null, remote, port, timeoutOf(port)));
    }

    private static Attempt of(Exchange exchange) {
        try {
            exchange.run();
            return new Attempt(Outcome.ACCEPTED, "");
        } catch (ConnectException | PortUnreachableException _) {
            return new Attempt(Outcome.REFUSED, "");
        } catch (SocketTimeoutException _) {
            return new Attempt(Outcome.SILENT, "");
        } catch (IOException e) {
            return new Attempt(Outcome.ERROR, Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    private static void withStack(SocketStack stack, InetSocketAddress remote, Port port, Duration timeout)
            throws IOException {
        if (port.isTcp()) {
            try (Socket socket = stack.socketFactory().createSocket()) {
                socket.connect(remote, (int) timeout.toMillis());
            }
        } else {
            try (OverlayDatagramSocket socket = stack.datagramSocket(0)) {
                socket.connect(remote);
                socket.send(new byte[] {PAYLOAD});
                var _ = socket.receive(timeout);
            }
        }
    }

    private static void withKernel(
            NamespaceRunner namespace,
            @Nullable InetSocketAddress local,
            InetSocketAddress remote,
            Port port,
            Duration timeout)
            throws IOException {
        if (port.isTcp()) {
            try (SocketChannel channel = namespace.call(SocketChannel::open)) {
                if (local != null) {
                    channel.bind(local);
                }
                channel.socket().connect(remote, (int) timeout.toMillis());
            } catch (SocketException e) {
                if (!isResetAfterHandshake(e)) {
                    throw e;
                }
            }
        } else {
            try (DatagramSocket socket = namespace.call(() -> new DatagramSocket(local))) {
                socket.connect(remote);
                socket.setSoTimeout((int) timeout.toMillis());
                socket.send(new DatagramPacket(new byte[] {PAYLOAD}, 1));
                socket.receive(new DatagramPacket(new byte[1], 1));
            }
        }
    }

    /**
     * A server that resets a connection at once, as the routing mesh does with a client that it cannot serve, races with
     * the return of connect. It has accepted the connection either way.
     */
    private static boolean isResetAfterHandshake(SocketException failure) {
        return SocketError.ECONNRESET.isCauseOf(failure) || SocketError.EPIPE.isCauseOf(failure);
    }

    boolean isAccepted() {
        return outcome == Outcome.ACCEPTED;
    }

    /** Returns whether packets have made the round trip. */
    boolean isAnswered() {
        return outcome == Outcome.ACCEPTED || outcome == Outcome.REFUSED;
    }

    /** Returns whether the attempt shows a fault by itself. */
    boolean hasFailed(Port port) {
        return outcome == Outcome.REFUSED || outcome == Outcome.ERROR || (outcome == Outcome.SILENT && port.isTcp());
    }

    String describe(IpAddress to, Port port) {
        String target = new Target(to.toString(), port).toString();
        return switch (outcome) {
            case SKIPPED -> "no attempt was made, because the client has no sockets";
            case ACCEPTED -> port.isTcp() ? target + " accepted a connection" : target + " replied to a datagram";
            case REFUSED -> target + (port.isTcp() ? " refused a connection" : " refused a datagram");
            case SILENT ->
                port.isTcp()
                        ? "a connection to " + target + " timed out"
                        : "a test datagram to " + target + " got no reply, which is normal";
            case ERROR -> "cannot reach " + target + ": " + error;
        };
    }
}
