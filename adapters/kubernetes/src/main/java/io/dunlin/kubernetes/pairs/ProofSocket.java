package io.dunlin.kubernetes.pairs;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/** The kernel's socket for one proof. It ends with a reset, which leaves neither end in TIME-WAIT. */
record ProofSocket(SocketChannel channel) implements KernelSockets.Client {
    static ProofSocket bind(InetAddress own) throws IOException {
        SocketChannel channel = SocketChannel.open(
                own instanceof Inet4Address ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            return new ProofSocket(
                    channel.setOption(StandardSocketOptions.SO_LINGER, 0).bind(new InetSocketAddress(own, 0)));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public int port() {
        return channel.socket().getLocalPort();
    }

    @Override
    public void connect(InetSocketAddress server, Duration timeout) throws IOException {
        channel.socket().connect(server, (int) timeout.toMillis());
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
