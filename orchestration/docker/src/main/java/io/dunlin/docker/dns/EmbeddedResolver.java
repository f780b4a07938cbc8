package io.dunlin.docker.dns;

import io.dunlin.lb.dns.upstream.internal.StreamMessages;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * A client for Docker's embedded DNS server, which listens in a container's network namespace. Thread-safe; all methods
 * block.
 *
 * @param source the source address for queries. Traffic from this address is exempt from the nftables redirect to the
 *     DNS proxy
 */
record EmbeddedResolver(NetworkNamespace namespace, InetAddress source, LongSupplier nanoClock) {
    static final InetSocketAddress ADDRESS =
            new InetSocketAddress(IpAddress.parse("127.0.0.11").toInetAddress(), 53);

    /** The query timeout. Docker tries up to three servers for four seconds each. */
    private static final Duration TIMEOUT = Duration.ofSeconds(13);

    /**
     * Sends a query over UDP and returns the response. A response longer than {@link Lookup#MAX_DATAGRAM} is truncated
     * to that length plus one byte.
     */
    byte[] overUdp(byte[] query) throws IOException {
        try (DatagramChannel channel = namespace.call(() -> DatagramChannel.open(StandardProtocolFamily.INET))) {
            DatagramSocket socket = channel.bind(new InetSocketAddress(source, 0))
                    .connect(ADDRESS)
                    .socket();
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.send(new DatagramPacket(query, query.length));
            var response = new DatagramPacket(new byte[Lookup.MAX_DATAGRAM + 1], Lookup.MAX_DATAGRAM + 1);
            socket.receive(response);
            return Arrays.copyOf(response.getData(), response.getLength());
        }
    }

    byte[] overTcp(byte[] query) throws IOException {
        try (SocketChannel channel = namespace.call(() -> SocketChannel.open(StandardProtocolFamily.INET))) {
            Socket socket = channel.bind(new InetSocketAddress(source, 0)).socket();
            socket.connect(ADDRESS, (int) TIMEOUT.toMillis());
            socket.getOutputStream().write(StreamMessages.framed(query, query.length));
            byte[] response = StreamMessages.read(socket, TIMEOUT.toNanos(), nanoClock);
            if (response == null) {
                throw new SocketTimeoutException("no response");
            }
            return response;
        }
    }
}
