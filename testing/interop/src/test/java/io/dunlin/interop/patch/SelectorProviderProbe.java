package io.dunlin.interop.patch;

import static io.dunlin.interop.patch.Report.show;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.atomic.AtomicInteger;

/** A provider that the user has configured. It delegates to the JDK's, and counts the socket channels that it opens. */
public final class SelectorProviderProbe extends SelectorProvider {
    private static final AtomicInteger OPENED = new AtomicInteger();

    private final SelectorProvider jdk;

    public SelectorProviderProbe() throws ReflectiveOperationException {
        jdk = (SelectorProvider) Class.forName("sun.nio.ch.DefaultSelectorProvider")
                .getMethod("get")
                .invoke(null);
    }

    public static void main(String[] arguments) {
        show("host connections by the configured provider", () -> {
            connect(InetAddress.getLoopbackAddress());
            return OPENED.get();
        });
        show("overlay connection", () -> connect(InetAddress.getLocalHost()));
    }

    private static boolean connect(InetAddress address) throws IOException {
        try (var listener = ServerSocketChannel.open().bind(new InetSocketAddress(address, 0));
                var client = SocketChannel.open(listener.getLocalAddress())) {
            return client.isConnected();
        }
    }

    @Override
    public SocketChannel openSocketChannel() throws IOException {
        OPENED.incrementAndGet();
        return jdk.openSocketChannel();
    }

    @Override
    public SocketChannel openSocketChannel(ProtocolFamily family) throws IOException {
        return jdk.openSocketChannel(family);
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() throws IOException {
        return jdk.openServerSocketChannel();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel(ProtocolFamily family) throws IOException {
        return jdk.openServerSocketChannel(family);
    }

    @Override
    public DatagramChannel openDatagramChannel() throws IOException {
        return jdk.openDatagramChannel();
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
        return jdk.openDatagramChannel(family);
    }

    @Override
    public Pipe openPipe() throws IOException {
        return jdk.openPipe();
    }

    @Override
    public AbstractSelector openSelector() throws IOException {
        return jdk.openSelector();
    }
}
