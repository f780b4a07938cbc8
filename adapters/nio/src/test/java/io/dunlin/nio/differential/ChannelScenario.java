package io.dunlin.nio.differential;

import static io.dunlin.nio.differential.End.LONG_MILLIS;
import static java.nio.channels.SelectionKey.OP_ACCEPT;
import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectableChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Runs a seeded sequence of legal and illegal operations on some TCP channels and two selectors.
 *
 * <p>The outcome does not depend on timing. The scenario tracks what each channel has been sent, waits as long as it
 * takes for what must arrive, and uses a short timeout only where nothing can. It connects only to ports that it holds.
 */
final class ChannelScenario implements SelectorOperations.Model, AutoCloseable {
    /** An address that no host of the test has (RFC 5737). It is only ever passed to {@code bind}. */
    private static final InetAddress FOREIGN = IpAddress.parse("203.0.113.9").toInetAddress();

    /** An implementation of channels: one host that connects, and one that listens. */
    record Hosts(
            SelectorProvider client, InetAddress clientAddress, SelectorProvider server, InetAddress serverAddress) {}

    private record Listener(String name, ServerSocketChannel channel, Queue<End> backlog) {
        boolean isListening() {
            return channel.isOpen() && channel.socket().isBound();
        }

        int port() {
            return channel.socket().getLocalPort();
        }
    }

    private final Hosts hosts;
    private final Dice dice;
    private final Transcript transcript;
    private final OptionOperations options;
    private final TransferOperations transfers;
    private final SelectorOperations selectors;
    private final List<End> ends = new ArrayList<>();
    private final List<Listener> listeners = new ArrayList<>();
    private int names;

    /** A bound channel that reserves a port without a listener on the server's host. */
    private final SocketChannel notListening;

    ChannelScenario(Hosts hosts, long seed, Transcript transcript) throws IOException {
        this.hosts = hosts;
        this.dice = new Dice(new Random(seed));
        this.transcript = transcript;
        this.options = new OptionOperations(dice, transcript);
        this.transfers = new TransferOperations(dice, transcript);
        this.selectors = new SelectorOperations(dice, transcript, hosts.client(), this);
        this.notListening = hosts.server().openSocketChannel().bind(new InetSocketAddress(hosts.serverAddress(), 0));
    }

    void run(int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            int choice = dice.below(100);
            if (listeners.stream().noneMatch(Listener::isListening)) {
                newListener().channel().bind(new InetSocketAddress(hosts.serverAddress(), 0));
            } else if (choice < 6 || ends.isEmpty()) {
                newClient();
            } else if (choice < 7) {
                step(newListener());
            } else if (choice < 17) {
                step(dice.recent(listeners));
            } else if (choice < 40) {
                selectors.step();
            } else {
                End end = dice.recent(ends);
                step(end);
                noticeClose(end);
            }
        }
    }

    @Override
    public boolean mayHangUp(SelectableChannel channel) {
        return ends.stream()
                .anyMatch(end -> channel.equals(end.channel) && (end.peer == null || end.becomesReadable()));
    }

    @Override
    public void awaitArrivals() {
        for (Listener listener : listeners) {
            if (listener.isListening() && !listener.backlog().isEmpty()) {
                End.awaitReady(listener.channel(), OP_ACCEPT);
            }
        }
        for (End end : ends) {
            if (end.isConnected() && end.channel().isRegistered() && end.becomesReadable()) {
                End.awaitReady(end.channel(), OP_READ);
            }
        }
    }

    private void configureBlocking(String name, SelectableChannel channel, boolean isBlocking) {
        transcript.call(
                name + " configureBlocking " + isBlocking,
                () -> channel.configureBlocking(isBlocking).isBlocking());
    }

    private void register(String name, SelectableChannel channel) {
        if (!dice.oneIn(5)) {
            configureBlocking(name, channel, false);
        }
        selectors.register(name, channel);
    }

    private static String describe(@Nullable SocketAddress address, InetAddress expected) {
        if (!(address instanceof InetSocketAddress inet)) {
            return "none";
        }
        InetAddress host = inet.getAddress();
        return (host.isAnyLocalAddress() ? "wildcard" : host.equals(expected) ? "expected" : host.toString()) + ":"
                + Integer.signum(inet.getPort());
    }

    /** Returns an address to bind to. Choices 0 to 2 are illegal. */
    private static @Nullable SocketAddress localAddress(int choice, InetAddress own) {
        return switch (choice) {
            case 0 -> new InetSocketAddress(FOREIGN, 0);
            case 1 -> InetSocketAddress.createUnresolved("host.invalid", 0);
            case 2 -> UnixDomainSocketAddress.of("unused");
            case 3, 4 -> null;
            default -> new InetSocketAddress(own, 0);
        };
    }

    // ------------------------------------------------------------------ listeners

    private Listener newListener() throws IOException {
        var listener = new Listener("listener" + names++, hosts.server().openServerSocketChannel(), new ArrayDeque<>());
        listeners.add(listener);
        return listener;
    }

    private void step(Listener listener) throws IOException {
        ServerSocketChannel channel = listener.channel();
        String name = listener.name();
        switch (dice.below(14)) {
            case 0, 1, 2, 3 -> bind(listener);
            case 4 -> options.step(name, channel);
            case 5 -> {
                ServerSocket socket = channel.socket();
                transcript.call(name + " address", () -> describe(channel.getLocalAddress(), hosts.serverAddress()));
                transcript.call(
                        name + " adaptor",
                        () -> List.of(
                                socket.isBound(),
                                socket.isClosed(),
                                channel.equals(socket.getChannel()),
                                describe(socket.getLocalSocketAddress(), hosts.serverAddress())));
            }
            case 6 -> {
                listener.backlog().forEach(this::finishConnectOfPeer);
                transcript.run(name + " close", dice.oneIn(2) ? channel::close : channel.socket()::close);
            }
            case 7 -> configureBlocking(name, channel, dice.oneIn(2));
            case 8, 9 -> register(name, channel);
            default -> accept(listener);
        }
        if (!channel.isOpen()) {
            listener.backlog().forEach(end -> end.isClosed = true);
            listener.backlog().clear();
            selectors.deregister(name, channel);
        }
    }

    private void bind(Listener listener) {
        int choice = dice.below(9);
        int taken = listeners.stream()
                .filter(Listener::isListening)
                .mapToInt(Listener::port)
                .findFirst()
                .orElseThrow();
        SocketAddress local = switch (choice) {
            case 7 -> new InetSocketAddress(taken);
            case 8 -> new InetSocketAddress(hosts.serverAddress(), taken);
            default -> localAddress(choice, hosts.serverAddress());
        };
        if (dice.oneIn(3)) {
            transcript.run(
                    listener.name() + " adaptor bind " + choice,
                    () -> listener.channel().socket().bind(local));
        } else {
            transcript.run(
                    listener.name() + " bind " + choice,
                    () -> listener.channel().bind(local));
        }
    }

    private void accept(Listener listener) {
        ServerSocketChannel channel = listener.channel();
        End next = listener.backlog().peek();
        if (next != null) {
            End.awaitReady(channel, OP_ACCEPT);
        }
        boolean isAdaptor = dice.oneIn(3);
        String operation = listener.name() + (isAdaptor ? " adaptor accept" : " accept");
        Callable<?> accept = () -> {
            if (isAdaptor) {
                channel.socket().setSoTimeout(next == null ? 1 : LONG_MILLIS);
            }
            SocketChannel accepted = isAdaptor ? channel.socket().accept().getChannel() : channel.accept();
            if (accepted == null) {
                return "none";
            }
            End end = listener.backlog().remove();
            end.channel = accepted;
            ends.add(end);
            return List.of(accepted.isBlocking(), accepted.provider().equals(channel.provider()));
        };
        if (next == null && !isAdaptor && channel.isBlocking() && listener.isListening()) {
            boolean isInterrupt = dice.oneIn(2);
            transcript.callOnThread(
                    operation + (isInterrupt ? ", interrupt" : ", close"),
                    dice.oneIn(2),
                    accept,
                    isInterrupt ? Thread::interrupt : _ -> channel.close());
        } else {
            transcript.call(operation, accept);
        }
    }

    // ------------------------------------------------------------------ connecting

    private void newClient() throws IOException {
        var end = new End("client" + names++);
        end.channel = hosts.client().openSocketChannel();
        ends.add(end);
        if (dice.oneIn(2)) {
            register(end.name, end.channel);
        }
        if (!dice.oneIn(4)) {
            connect(end);
            noticeClose(end);
        }
    }

    private void connect(End end) {
        SocketChannel channel = end.channel();
        Listener target = dice.oneIn(8)
                ? null
                : dice.any(listeners.stream().filter(Listener::isListening).toList());
        int port = target == null ? notListening.socket().getLocalPort() : target.port();
        boolean isUnresolved = dice.oneIn(20);
        var remote = isUnresolved
                ? InetSocketAddress.createUnresolved("host.invalid", port)
                : new InetSocketAddress(hosts.serverAddress(), port);
        String operation = " connect to " + (isUnresolved ? "a name" : target == null ? "nobody" : target.name());
        end.hasTriedToConnect |= !isUnresolved;
        boolean wasUnconnected = !channel.isConnected() && !channel.isConnectionPending();
        boolean hasStarted = dice.oneIn(4) && channel.isOpen()
                ? transcript.run(
                        end.name + " adaptor" + operation,
                        () -> channel.socket().connect(remote, LONG_MILLIS))
                : transcript.call(end.name + operation, () -> channel.connect(remote));
        if (!hasStarted || !wasUnconnected) {
            return;
        }
        if (channel.isConnectionPending()) {
            End.awaitReady(channel, OP_CONNECT);
            if (dice.oneIn(2)) {
                selectors.watch(channel);
            }
        }
        if (target != null) {
            var peer = new End("server of " + end.name);
            peer.peer = end;
            end.peer = peer;
            target.backlog().add(peer);
            while (!target.backlog().isEmpty() && !dice.oneIn(8)) {
                accept(target);
            }
        }
        if (dice.oneIn(2)) {
            finishConnect(end);
        }
    }

    private void finishConnect(End end) {
        transcript.call(end.name + " finishConnect", end.channel()::finishConnect);
    }

    /** Prepares for a reset, which would race with the peer's {@code finishConnect}. */
    private void finishConnectOfPeer(End end) {
        if (end.peer != null && end.peer.channel != null && end.peer.channel.isConnectionPending()) {
            finishConnect(end.peer);
        }
    }

    // ------------------------------------------------------------------ any channel

    private void step(End end) throws IOException {
        SocketChannel channel = end.channel();
        boolean isAdaptor = dice.oneIn(3);
        String name = end.name + (isAdaptor ? " adaptor" : "");
        Socket socket = channel.socket();
        int choice = dice.below(40);
        if (choice >= 13) {
            finishConnectOfPeer(end);
        }
        switch (choice) {
            case 0 -> {
                int kind = dice.below(7);
                SocketAddress local = localAddress(kind, hosts.clientAddress());
                transcript.run(
                        name + " bind " + kind, isAdaptor ? () -> socket.bind(local) : () -> channel.bind(local));
            }
            case 1 -> connect(end);
            case 2, 3 -> finishConnect(end);
            case 4, 5, 6 -> options.step(end.name, channel);
            case 7, 8 -> state(end);
            case 9 -> configureBlocking(end.name, channel, dice.oneIn(2));
            case 10, 11, 12 -> register(end.name, channel);
            case 13 ->
                end.isOutputShutdown |= transcript.run(
                        name + " shutdownOutput", isAdaptor ? socket::shutdownOutput : channel::shutdownOutput);
            case 14 ->
                end.isInputShutdown |= transcript.run(
                        name + " shutdownInput", isAdaptor ? socket::shutdownInput : channel::shutdownInput);
            case 15, 16 -> transcript.run(name + " close", isAdaptor ? socket::close : channel::close);
            default -> {
                if (end.peer == null && dice.oneIn(2)) {
                    connect(end);
                } else if (choice < 28) {
                    transfers.write(end);
                } else {
                    transfers.read(end);
                }
            }
        }
    }

    /** Updates the model after an operation that may have closed the channel. */
    private void noticeClose(End end) throws IOException {
        transcript.call(end.name + " isOpen", end.channel()::isOpen);
        if (!end.isClosed && !end.channel().isOpen()) {
            end.isClosed = true;
            selectors.deregister(end.name, end.channel());
        }
    }

    private void state(End end) {
        SocketChannel channel = end.channel();
        Socket socket = channel.socket();
        boolean isClient = end.name.startsWith("client");
        InetAddress local = isClient ? hosts.clientAddress() : hosts.serverAddress();
        InetAddress remote = isClient ? hosts.serverAddress() : hosts.clientAddress();
        transcript.call(
                end.name + " state",
                () -> List.of(channel.isConnected(), channel.isConnectionPending(), channel.isBlocking()));
        transcript.call(end.name + " remote address", () -> describe(channel.getRemoteAddress(), remote));
        // The JDK reports no local address until the connection is established, even though it has chosen one.
        if (socket.isConnected() || !end.hasTriedToConnect) {
            transcript.call(end.name + " local address", () -> describe(channel.getLocalAddress(), local));
            transcript.call(
                    end.name + " adaptor's local address",
                    () -> socket.isBound() + " " + describe(socket.getLocalSocketAddress(), local));
        }
        transcript.call(
                end.name + " adaptor's state",
                () -> List.of(
                        socket.isConnected(),
                        socket.isClosed(),
                        socket.isInputShutdown(),
                        socket.isOutputShutdown(),
                        describe(socket.getRemoteSocketAddress(), remote)));
    }

    @Override
    public void close() throws IOException {
        selectors.close();
        for (End end : ends) {
            end.channel().close();
        }
        for (Listener listener : listeners) {
            listener.channel().close();
        }
        notListening.close();
    }
}
