package io.dunlin.node.state.services;

import io.dunlin.node.HealthCheck;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Callable;

/**
 * Sends one health probe to a backend. Blocks for at most the check's timeout.
 */
final class HealthProbe {
    private static final byte[] PAYLOAD = {'d', 'u', 'n', 'l', 'i', 'n'};

    private HealthProbe() {}

    /** Runs code inside the endpoint's namespace, where the probe's socket must be opened. */
    interface NamespaceRunner {
        <T> T call(Callable<T> code) throws IOException;
    }

    static boolean passes(HealthCheck check, IpAddress backend, NamespaceRunner inside) {
        int timeout = (int) check.timeout().toMillis();
        var to = new InetSocketAddress(backend.toInetAddress(), check.port());
        try {
            return switch (check.kind()) {
                case TCP_CONNECT -> accepts(to, timeout, inside);
                case UDP_ECHO -> echoes(to, timeout, inside);
            };
        } catch (IOException e) {
            return false; // connection refused, a timeout and a deleted namespace all count as a failed probe
        }
    }

    private static boolean accepts(SocketAddress to, int timeout, NamespaceRunner inside) throws IOException {
        try (SocketChannel channel = inside.call(SocketChannel::open)) {
            channel.socket().connect(to, timeout);
            return true;
        }
    }

    private static boolean echoes(SocketAddress to, int timeout, NamespaceRunner inside) throws IOException {
        try (DatagramSocket socket = inside.call(() -> new DatagramSocket(null))) {
            socket.connect(to);
            socket.setSoTimeout(timeout);
            socket.send(new DatagramPacket(PAYLOAD, PAYLOAD.length));
            socket.receive(new DatagramPacket(new byte[1], 1));
            return true;
        }
    }
}
