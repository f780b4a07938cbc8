package io.dunlin.interop.contracts;

import static java.net.InetAddress.ofLiteral;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The peers and other resources of one call. Peers have always sent their data before the call starts, so no call
 * blocks, and no result depends on timing.
 */
final class Fixture implements Closeable {
    static final InetAddress GROUP = ofLiteral("239.1.2.3");
    static final int MESSAGE_BYTES = 8;

    final Network network;
    private final boolean isDatagram;
    private final Deque<Closeable> resources = new ArrayDeque<>();
    private @Nullable ServerSocketChannel listener;
    private @Nullable DatagramChannel datagrams;

    Fixture(Network network, boolean isDatagram) {
        this.network = network;
        this.isDatagram = isDatagram;
    }

    /** Closes a resource after the call. */
    <T extends Closeable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    InetSocketAddress anyPort() {
        return new InetSocketAddress(network.address(), 0);
    }

    static NetworkInterface loopbackInterface() throws IOException {
        return Objects.requireNonNull(NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress()));
    }

    /** Returns the address of a listener, or of a datagram channel if the call is about datagrams. */
    InetSocketAddress peer() throws IOException {
        return (InetSocketAddress)
                (isDatagram ? datagrams().getLocalAddress() : listener().getLocalAddress());
    }

    private ServerSocketChannel listener() throws IOException {
        if (listener == null) {
            listener = own(network.channels().openServerSocketChannel()).bind(anyPort());
        }
        return listener;
    }

    private DatagramChannel datagrams() throws IOException {
        if (datagrams == null) {
            datagrams = own(network.channels().openDatagramChannel()).bind(anyPort());
        }
        return datagrams;
    }

    /**
     * Accepts a connection to {@link #peer}. Closing it sends a RST, because connections in TIME-WAIT would use up the
     * host's ports.
     */
    SocketChannel accept() throws IOException {
        return own(listener().accept()).setOption(StandardSocketOptions.SO_LINGER, 0);
    }

    /** Connects to a listener. Closing the result sends a RST. */
    SocketChannel connectTo(SocketAddress address) throws IOException {
        SocketChannel client = own(network.channels().openSocketChannel());
        client.setOption(StandardSocketOptions.SO_LINGER, 0).connect(address);
        return client;
    }

    /** Sends a message and the end of the stream. */
    static void sendAndEnd(SocketChannel peer) throws IOException {
        peer.write(ByteBuffer.allocate(MESSAGE_BYTES));
        peer.shutdownOutput();
    }

    /** Sends a message from {@link #peer}. */
    void sendDatagram(SocketAddress receiver) throws IOException {
        datagrams().send(ByteBuffer.allocate(MESSAGE_BYTES), receiver);
    }

    Selector selector() throws IOException {
        return own(network.channels().openSelector());
    }

    /** Waits until a channel is ready for an operation. Leaves the channel unregistered, and in its mode. */
    <C extends SelectableChannel> C await(C channel, int operation) throws IOException {
        boolean wasBlocking = channel.isBlocking();
        try (Selector selector = network.channels().openSelector()) {
            channel.configureBlocking(false).register(selector, operation);
            selector.select();
        }
        channel.configureBlocking(wasBlocking);
        return channel;
    }

    @Override
    public void close() throws IOException {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }
}
