package io.dunlin.interop.contracts;

import static java.net.StandardSocketOptions.IP_MULTICAST_IF;
import static java.nio.channels.SelectionKey.OP_ACCEPT;
import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;

import io.dunlin.interop.contracts.Subject.View;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.MulticastSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;

/** Lists the types that are compared, and brings their objects into each state. */
final class Subjects {
    /** Ends a receive or an accept for which nothing can arrive. */
    private static final int SHORT_TIMEOUT_MILLIS = 1;

    private Subjects() {}

    /** Returns the types of {@code java.net} and {@code javax.net}. */
    static List<Subject<?>> sockets() {
        Subject<Socket> socket = socket();
        return List.of(
                Subject.of("SocketFactory", SocketFactory.class).state("new", f -> f.network.sockets()),
                Subject.of("ServerSocketFactory", ServerSocketFactory.class)
                        .state("new", f -> f.network.serverSockets()),
                socket,
                stream(socket, "getInputStream()", InputStream.class, Socket::getInputStream),
                stream(socket, "getOutputStream()", OutputStream.class, Socket::getOutputStream),
                serverSocket());
    }

    /** Returns the types of {@code java.nio.channels}, and their adaptors. */
    static List<Subject<?>> channels() {
        Subject<Socket> adaptor = socketChannel().view("socket()", Socket.class, SocketChannel::socket);
        return List.of(
                Subject.of("SelectorProvider", SelectorProvider.class).state("new", f -> f.network.channels()),
                socketChannel(),
                adaptor,
                stream(adaptor, "getInputStream()", InputStream.class, Socket::getInputStream),
                stream(adaptor, "getOutputStream()", OutputStream.class, Socket::getOutputStream),
                serverChannel(),
                serverChannel().view("socket()", ServerSocket.class, ServerSocketChannel::socket),
                datagramChannel(),
                datagramChannel().view("socket()", MulticastSocket.class, c -> (MulticastSocket) c.socket()),
                membershipKey(),
                selector(),
                selectionKey(),
                Subject.of("AsynchronousChannelProvider", AsynchronousChannelProvider.class)
                        .state("new", f -> f.network.asynchronousChannels()),
                group(),
                asynchronousChannel(),
                asynchronousServerChannel());
    }

    private static Subject<Socket> socket() {
        return Subject.of("Socket", Socket.class)
                .state("new", f -> f.own(f.network.sockets().createSocket()))
                .state("bound", "new", (s, f) -> s.bind(f.anyPort()))
                .state("connected", "new", (s, f) -> {
                    s.connect(f.peer());
                    Fixture.sendAndEnd(f.accept());
                    awaitMessage(s);
                })
                .state("accepted", f -> {
                    ServerSocket listener = serverSocket().create("bound", f);
                    Fixture.sendAndEnd(f.connectTo(listener.getLocalSocketAddress()));
                    listener.setSoTimeout(0);
                    return awaitMessage(f.own(listener.accept()));
                })
                .state("input shut down", "connected", (s, f) -> s.shutdownInput())
                .state("output shut down", "connected", (s, f) -> s.shutdownOutput())
                .state(
                        "at the end of the stream",
                        "connected",
                        (s, f) -> s.getInputStream().readAllBytes())
                .state("closed", "connected", (s, f) -> s.close())
                .state("closed when new", "new", (s, f) -> s.close())
                .state("closed when bound", "bound", (s, f) -> s.close());
    }

    /** The message is one segment, so the rest has arrived when its first byte has. */
    private static Socket awaitMessage(Socket socket) throws IOException {
        if (socket.getInputStream().read() < 0) {
            throw new IOException("the peer's message is missing");
        }
        return socket;
    }

    /** A stream is obtained before its socket changes, because the socket refuses to return it afterwards. */
    private static <S> Subject<S> stream(Subject<Socket> sockets, String method, Class<S> type, View<Socket, S> view) {
        Subject<S> streams = Subject.of(sockets.name() + "." + method, type);
        for (String state : List.of("connected", "input shut down", "output shut down", "closed", "non-blocking")) {
            if (!state.equals("non-blocking") || sockets.name().contains("Channel")) {
                streams.state(state, f -> {
                    Socket socket = sockets.create("connected", f);
                    S stream = view.of(socket);
                    switch (state) {
                        case "input shut down" -> socket.shutdownInput();
                        case "output shut down" -> socket.shutdownOutput();
                        case "closed" -> socket.close();
                        case "non-blocking" -> socket.getChannel().configureBlocking(false);
                        default -> {}
                    }
                    return stream;
                });
            }
        }
        return streams;
    }

    private static Subject<ServerSocket> serverSocket() {
        return Subject.of("ServerSocket", ServerSocket.class)
                .state("new", f -> f.own(f.network.serverSockets().createServerSocket()))
                .state("bound", "new", (s, f) -> {
                    s.bind(f.anyPort());
                    s.setSoTimeout(SHORT_TIMEOUT_MILLIS);
                })
                .state("on the wildcard address", "new", (s, f) -> {
                    s.bind(null);
                    s.setSoTimeout(SHORT_TIMEOUT_MILLIS);
                })
                .state("with a client", "new", (s, f) -> {
                    s.bind(f.anyPort());
                    f.connectTo(s.getLocalSocketAddress());
                })
                .state("closed", "bound", (s, f) -> s.close())
                .state("closed on the wildcard address", "on the wildcard address", (s, f) -> s.close())
                .state("closed when new", "new", (s, f) -> s.close());
    }

    /** Returns plain datagram sockets, which use the overlay only under the agent. */
    static Subject<MulticastSocket> datagramSocket() {
        return Subject.of("MulticastSocket", MulticastSocket.class)
                .state("new", f -> {
                    MulticastSocket socket = f.own(new MulticastSocket(null));
                    socket.setNetworkInterface(Fixture.loopbackInterface());
                    socket.setSoTimeout(SHORT_TIMEOUT_MILLIS);
                    return socket;
                })
                .state("bound", "new", (s, f) -> {
                    s.bind(f.anyPort());
                    s.setSoTimeout(0);
                    f.sendDatagram(s.getLocalSocketAddress());
                })
                .state("connected", "new", (s, f) -> {
                    s.connect(f.peer());
                    s.setSoTimeout(0);
                    f.sendDatagram(s.getLocalSocketAddress());
                })
                .state("closed", "connected", (s, f) -> s.close())
                .state("closed when new", "new", (s, f) -> s.close());
    }

    private static Subject<SocketChannel> socketChannel() {
        return Subject.of("SocketChannel", SocketChannel.class)
                .state("new", f -> f.own(f.network.channels().openSocketChannel()))
                .state("new and non-blocking", "new", (c, f) -> c.configureBlocking(false))
                .state("bound", "new", (c, f) -> c.bind(f.anyPort()))
                .state("connecting", "new and non-blocking", (c, f) -> {
                    c.connect(f.peer());
                    f.await(c, OP_CONNECT);
                    f.accept();
                })
                .state("connected", "new", (c, f) -> {
                    c.connect(f.peer());
                    Fixture.sendAndEnd(f.accept());
                    f.await(c, OP_READ);
                })
                .state("IPv4 only", f -> f.own(f.network.channels().openSocketChannel(StandardProtocolFamily.INET)))
                .state("refused", "new and non-blocking", (c, f) -> {
                    c.connect(f.anyPort());
                    f.await(c, OP_CONNECT);
                })
                .state("reset", "new", (c, f) -> {
                    c.connect(f.peer());
                    f.accept().close();
                    f.await(c, OP_READ);
                })
                .state("accepted", f -> {
                    SocketChannel client = f.connectTo(f.peer());
                    Fixture.sendAndEnd(client);
                    return f.await(f.accept(), OP_READ);
                })
                .state("non-blocking", "connected", (c, f) -> c.configureBlocking(false))
                .state("input shut down", "connected", (c, f) -> c.shutdownInput())
                .state("output shut down", "connected", (c, f) -> c.shutdownOutput())
                .state("closed", "connected", (c, f) -> c.close())
                .state("closed when non-blocking", "non-blocking", (c, f) -> c.close())
                .state("closed when new", "new", (c, f) -> c.close());
    }

    private static Subject<ServerSocketChannel> serverChannel() {
        return Subject.of("ServerSocketChannel", ServerSocketChannel.class)
                .state("new", f -> f.own(f.network.channels().openServerSocketChannel()))
                .state("non-blocking", "new", (c, f) -> c.bind(f.anyPort()).configureBlocking(false))
                .state("on the wildcard address", "new", (c, f) -> c.bind(null).configureBlocking(false))
                .state("with a client", "new", (c, f) -> {
                    f.connectTo(c.bind(f.anyPort()).getLocalAddress());
                    f.await(c, OP_ACCEPT);
                })
                .state("closed", "with a client", (c, f) -> c.close())
                .state("closed when non-blocking", "non-blocking", (c, f) -> c.close())
                .state("closed when new", "new", (c, f) -> c.close());
    }

    private static Subject<DatagramChannel> datagramChannel() {
        return Subject.of("DatagramChannel", DatagramChannel.class)
                .state("new", f -> {
                    DatagramChannel channel = f.own(f.network.channels().openDatagramChannel());
                    // A join without an interface would otherwise send a report on the host's default interface.
                    channel.setOption(IP_MULTICAST_IF, Fixture.loopbackInterface());
                    channel.configureBlocking(false);
                    return channel;
                })
                .state("bound", "new", (c, f) -> {
                    f.sendDatagram(c.bind(f.anyPort()).getLocalAddress());
                    f.await(c, OP_READ).configureBlocking(true);
                })
                .state("connected", "new", (c, f) -> {
                    f.sendDatagram(c.connect(f.peer()).getLocalAddress());
                    f.await(c, OP_READ).configureBlocking(true);
                })
                .state("non-blocking", "connected", (c, f) -> c.configureBlocking(false))
                .state("member", "new", (c, f) -> c.join(Fixture.GROUP, Fixture.loopbackInterface()))
                .state("closed", "connected", (c, f) -> c.close())
                .state("closed when new", "new", (c, f) -> c.close());
    }

    private static Subject<MembershipKey> membershipKey() {
        InetAddress source = InetAddress.getLoopbackAddress();
        return Subject.of("MembershipKey", MembershipKey.class)
                .state(
                        "valid",
                        f -> datagramChannel().create("new", f).join(Fixture.GROUP, Fixture.loopbackInterface()))
                .state(
                        "source-specific",
                        f -> datagramChannel()
                                .create("new", f)
                                .join(Fixture.GROUP, Fixture.loopbackInterface(), source))
                .state("blocking a source", "valid", (k, f) -> k.block(f.network.address()))
                .state("dropped", "blocking a source", (k, f) -> k.drop())
                .state("closed", "blocking a source", (k, f) -> k.channel().close());
    }

    private static Subject<SelectionKey> selectionKey() {
        return Subject.of("SelectionKey", SelectionKey.class)
                .state("new", f -> socketChannel().create("non-blocking", f).register(f.selector(), OP_READ))
                .state("selected", "new", (k, f) -> k.selector().select())
                .state("cancelled", "selected", (k, f) -> k.cancel())
                .state("channel closed", "selected", (k, f) -> k.channel().close())
                .state("selector closed", "selected", (k, f) -> k.selector().close());
    }

    private static Subject<Selector> selector() {
        return Subject.of("Selector", Selector.class)
                .state("woken", f -> f.selector().wakeup())
                .state("with a ready key", f -> selectionKey().create("new", f).selector())
                .state(
                        "with a cancelled key",
                        f -> selectionKey().create("cancelled", f).selector().wakeup())
                .state("closed", "with a ready key", (s, f) -> s.close());
    }

    static Subject<AsynchronousChannelGroup> group() {
        return Subject.of("AsynchronousChannelGroup", AsynchronousChannelGroup.class)
                .state("new", f -> {
                    var group = f.network
                            .asynchronousChannels()
                            .openAsynchronousChannelGroup(1, Executors.defaultThreadFactory());
                    f.own(group::shutdownNow);
                    return group;
                })
                .state("shut down", "new", (g, f) -> {
                    g.provider().openAsynchronousServerSocketChannel(g).bind(f.anyPort());
                    g.shutdown();
                })
                .state("terminated", "new", (g, f) -> {
                    g.shutdown();
                    var _ = g.awaitTermination(1, TimeUnit.DAYS);
                });
    }

    private static Subject<AsynchronousSocketChannel> asynchronousChannel() {
        return Subject.of("AsynchronousSocketChannel", AsynchronousSocketChannel.class)
                .state("new", f -> f.own(f.network.asynchronousChannels().openAsynchronousSocketChannel(null)))
                .state("bound", "new", (c, f) -> c.bind(f.anyPort()))
                .state("connected", "new", (c, f) -> {
                    c.connect(f.peer()).get();
                    Fixture.sendAndEnd(f.accept());
                })
                .state("accepted", f -> {
                    AsynchronousServerSocketChannel listener =
                            asynchronousServerChannel().create("new", f).bind(f.anyPort());
                    Fixture.sendAndEnd(f.connectTo(listener.getLocalAddress()));
                    return f.own(listener.accept().get());
                })
                .state("timed out", "new", (c, f) -> {
                    c.connect(f.peer()).get();
                    f.accept();
                    var handler = new Arguments.Handler<Integer>();
                    c.read(ByteBuffer.allocate(1), 1, TimeUnit.NANOSECONDS, null, handler);
                    handler.outcome.exceptionally(timeout -> timeout).get();
                })
                .state("reading", "new", (c, f) -> {
                    c.connect(f.peer()).get();
                    f.accept();
                    var _ = c.read(ByteBuffer.allocate(1));
                })
                .state("input shut down", "connected", (c, f) -> c.shutdownInput())
                .state("output shut down", "connected", (c, f) -> c.shutdownOutput())
                .state("closed", "connected", (c, f) -> c.close())
                .state("closed when new", "new", (c, f) -> c.close());
    }

    private static Subject<AsynchronousServerSocketChannel> asynchronousServerChannel() {
        return Subject.of("AsynchronousServerSocketChannel", AsynchronousServerSocketChannel.class)
                .state("new", f -> f.own(f.network.asynchronousChannels().openAsynchronousServerSocketChannel(null)))
                .state(
                        "with a client",
                        "new",
                        (c, f) -> f.connectTo(c.bind(f.anyPort()).getLocalAddress()))
                .state("accepting", "new", (c, f) -> {
                    var _ = c.bind(null).accept();
                })
                .state("closed", "with a client", (c, f) -> c.close())
                .state("closed when new", "new", (c, f) -> c.close());
    }
}
