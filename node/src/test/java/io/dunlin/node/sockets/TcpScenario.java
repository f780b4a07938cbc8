package io.dunlin.node.sockets;

import static io.dunlin.node.sockets.Transcript.LONG_MILLIS;
import static io.dunlin.node.sockets.Transcript.SHORT_MILLIS;

import io.dunlin.testkit.Await;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Runs a seeded sequence of legal and illegal operations on some TCP sockets.
 *
 * <p>The outcome does not depend on timing. The scenario tracks what each socket has been sent, waits as long as it takes for what must arrive, and uses a short timeout only where
 * nothing can. It connects only to ports that it holds itself.
 */
final class TcpScenario implements AutoCloseable {
    /** The maximum number of unread bytes. It fits any receive window, so no write blocks. */
    private static final int MAX_UNREAD = 20_000;

    /** An address that no host of the test has (RFC 5737). It is only ever passed to {@code bind}. */
    private static final InetAddress FOREIGN = IpAddress.parse("203.0.113.9").toInetAddress();

    /** An implementation of sockets: one host that connects, and one that listens. */
    record Hosts(
            SocketFactory client,
            InetAddress clientAddress,
            SocketFactory serverSide,
            ServerSocketFactory server,
            InetAddress serverAddress) {}

    /** One end of a connection, and what the scenario has done to it. */
    private static final class End {
        final String name;

        /** Null until the connection is accepted. */
        @Nullable
        Socket socket;

        @Nullable
        End peer;

        // Kept from the start, because the socket refuses to return its streams after a shutdown.
        InputStream in = InputStream.nullInputStream();
        OutputStream out = OutputStream.nullOutputStream();

        int unread;
        int linger = -1;
        boolean hasSentFin;
        boolean isInputShutdown;
        boolean isClosed;
        boolean hasFailedToWrite;

        End(String name) {
            this.name = name;
        }

        Socket socket() {
            return Objects.requireNonNull(socket);
        }
    }

    private record Listener(String name, ServerSocket socket, Queue<End> backlog) {
        boolean isListening() {
            return socket.isBound() && !socket.isClosed();
        }
    }

    private final Hosts hosts;
    private final Random random;
    private final Transcript transcript = new Transcript();
    private final OptionOperations options;
    private final List<End> ends = new ArrayList<>();
    private final List<Listener> listeners = new ArrayList<>();

    /** A bound socket that reserves a port without a listener on the server's host. */
    private final Socket notListening;

    TcpScenario(Hosts hosts, long seed) throws IOException {
        this.hosts = hosts;
        this.random = new Random(seed);
        this.options = new OptionOperations(random, transcript);
        this.notListening = hosts.serverSide().createSocket();
        notListening.bind(new InetSocketAddress(hosts.serverAddress(), 0));
    }

    List<String> run(int steps) throws IOException {
        newListener().socket().bind(new InetSocketAddress(hosts.serverAddress(), 0));
        for (int i = 0; i < steps; i++) {
            int choice = random.nextInt(100);
            if (choice < 10 || ends.isEmpty()) {
                newClient();
            } else if (choice < 12) {
                bind(newListener());
            } else if (choice < 22) {
                step(listeners.get(random.nextInt(listeners.size())));
            } else { // Preferring recent sockets gives each of them a long history.
                step(ends.get(ends.size() - 1 - random.nextInt(Math.min(ends.size(), 3))));
            }
        }
        return transcript.lines();
    }

    private static String describe(@Nullable InetAddress address, InetAddress expected) {
        if (address == null) {
            return "none";
        }
        return address.isAnyLocalAddress() ? "wildcard" : address.equals(expected) ? "expected" : address.toString();
    }

    // ------------------------------------------------------------------ listeners

    private Listener newListener() throws IOException {
        var listener =
                new Listener("listener" + listeners.size(), hosts.server().createServerSocket(), new ArrayDeque<>());
        listeners.add(listener);
        return listener;
    }

    private void step(Listener listener) {
        ServerSocket socket = listener.socket();
        switch (random.nextInt(12)) {
            case 0, 1 -> bind(listener);
            case 2, 3 -> options.on(listener.name(), socket);
            case 4, 5 ->
                transcript.call(
                        listener.name() + " state",
                        () -> List.of(
                                socket.isBound(),
                                socket.isClosed(),
                                Integer.signum(socket.getLocalPort()),
                                describe(socket.getInetAddress(), hosts.serverAddress())));
            case 6 -> {
                transcript.run(listener.name() + " close", socket::close);
                dropBacklog(listener);
            }
            case 7 -> {
                if (listener.backlog().isEmpty()) {
                    boolean isVirtual = random.nextInt(3) == 0;
                    transcript.callInterrupted(listener.name() + " accept", isVirtual, () -> {
                        socket.setSoTimeout(isVirtual ? LONG_MILLIS : SHORT_MILLIS);
                        return socket.accept();
                    });
                }
            }
            default -> accept(listener);
        }
    }

    private static void dropBacklog(Listener listener) {
        listener.backlog().forEach(end -> end.isClosed = true);
        listener.backlog().clear();
    }

    private void bind(Listener listener) {
        int choice = random.nextInt(6);
        int taken = listeners.stream()
                .filter(Listener::isListening)
                .mapToInt(other -> other.socket().getLocalPort())
                .findFirst()
                .orElse(notListening.getLocalPort());
        InetSocketAddress local = switch (choice) {
            case 0 -> null;
            case 1 -> new InetSocketAddress(FOREIGN, 0);
            case 2 -> new InetSocketAddress(taken);
            case 3 -> new InetSocketAddress(hosts.serverAddress(), notListening.getLocalPort());
            default -> new InetSocketAddress(hosts.serverAddress(), 0);
        };
        transcript.run(
                listener.name() + " bind " + choice, () -> listener.socket().bind(local));
    }

    private void accept(Listener listener) {
        End next = listener.backlog().poll();
        transcript.run(listener.name() + " accept", () -> {
            listener.socket().setSoTimeout(next == null ? SHORT_MILLIS : LONG_MILLIS);
            Socket accepted = listener.socket().accept();
            End end = Objects.requireNonNull(next);
            end.socket = accepted;
            ends.add(end);
            openStreams(end);
        });
    }

    private static void openStreams(End end) throws IOException {
        end.in = end.socket().getInputStream();
        end.out = end.socket().getOutputStream();
    }

    // ------------------------------------------------------------------ unconnected sockets

    private void newClient() throws IOException {
        var end = new End("client" + ends.size());
        end.socket = hosts.client().createSocket();
        ends.add(end);
        if (random.nextInt(3) > 0) {
            connect(end);
        }
    }

    private void bind(End end) {
        int choice = random.nextInt(3);
        InetSocketAddress local =
                choice == 0 ? null : new InetSocketAddress(choice == 1 ? FOREIGN : hosts.clientAddress(), 0);
        transcript.run(end.name + " bind " + choice, () -> end.socket().bind(local));
    }

    private void connect(End end) {
        List<Listener> open = listeners.stream().filter(Listener::isListening).toList();
        Listener target = open.isEmpty() || random.nextInt(8) == 0 ? null : open.get(random.nextInt(open.size()));
        int port =
                target == null ? notListening.getLocalPort() : target.socket().getLocalPort();
        boolean isConnected =
                transcript.run(end.name + " connect to " + (target == null ? "nobody" : target.name()), () -> {
                    end.socket().connect(new InetSocketAddress(hosts.serverAddress(), port), LONG_MILLIS);
                    openStreams(end);
                });
        if (isConnected && target != null) {
            var peer = new End("server of " + end.name);
            peer.peer = end;
            end.peer = peer;
            target.backlog().add(peer);
            while (!target.backlog().isEmpty() && random.nextInt(8) > 0) {
                accept(target);
            }
        }
    }

    // ------------------------------------------------------------------ any socket

    private void step(End end) {
        Socket socket = end.socket();
        End peer = end.peer;
        int choice = random.nextInt(24);
        switch (choice) {
            case 0 -> bind(end);
            case 1 -> connect(end);
            case 2, 3 -> options.on(end.name, socket);
            case 4 -> state(end);
            case 5 -> end.hasSentFin |= transcript.run(end.name + " shutdownOutput", socket::shutdownOutput);
            case 6 ->
                end.isInputShutdown |=
                        random.nextBoolean() && transcript.run(end.name + " shutdownInput", socket::shutdownInput);
            case 7 -> setLinger(end);
            case 8, 9 -> {
                transcript.run(end.name + " close", socket::close);
                closed(end);
            }
            default -> {
                if (peer == null) {
                    transcript.call(end.name + " getInputStream", () -> socket.getInputStream() != null);
                    connect(end);
                } else if (choice < 16) {
                    write(end, peer);
                } else if (choice < 23) {
                    read(end, peer);
                } else {
                    transcript.call(end.name + " available", end.in::available);
                }
            }
        }
    }

    private static void closed(End end) {
        end.hasSentFin |= !end.isClosed && end.linger != 0;
        end.isClosed = true;
    }

    private void state(End end) {
        Socket socket = end.socket();
        boolean isClient = end.name.startsWith("client");
        transcript.call(
                end.name + " state",
                () -> List.of(
                        socket.isBound(),
                        socket.isConnected(),
                        socket.isClosed(),
                        socket.isInputShutdown(),
                        socket.isOutputShutdown(),
                        Integer.signum(socket.getLocalPort()),
                        Integer.signum(socket.getPort()),
                        describe(socket.getLocalAddress(), isClient ? hosts.clientAddress() : hosts.serverAddress()),
                        describe(socket.getInetAddress(), isClient ? hosts.serverAddress() : hosts.clientAddress())));
    }

    private void setLinger(End end) {
        int seconds = List.of(-5, 0, 0, 30).get(random.nextInt(4));
        if (transcript.call(
                end.name + " set SO_LINGER " + seconds,
                () -> end.socket()
                        .setOption(StandardSocketOptions.SO_LINGER, seconds)
                        .getSoLinger())) {
            end.linger = seconds;
        }
    }

    // ------------------------------------------------------------------ connected sockets

    private void write(End end, End peer) {
        var data = new byte
                [Math.min(MAX_UNREAD - peer.unread, List.of(0, 1, 100, 5000).get(random.nextInt(4)))];
        random.nextBytes(data);
        String operation = end.name + " write " + data.length;
        if (data.length == 0 || end.isClosed || end.hasSentFin) {
            transcript.run(operation, () -> end.out.write(data));
        } else if (peer.isClosed) {
            // How many writes succeed before the reset arrives is a matter of timing.
            end.hasFailedToWrite = true;
            transcript.run(end.name + " write until it fails", () -> writeUntilFailure(end));
            // Otherwise the arrival of the data could not be observed.
        } else if (peer.socket != null && !peer.isInputShutdown) {
            if (transcript.run(operation, () -> end.out.write(data))) {
                peer.unread += data.length;
                Await.await(() -> available(peer) == peer.unread);
            }
        }
    }

    private static void writeUntilFailure(End end) throws IOException {
        try {
            Await.await(() -> {
                try {
                    end.out.write(0);
                    return false;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static int available(End end) {
        try {
            return end.in.available();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read(End end, End peer) {
        boolean isReadable = !end.isClosed && !end.isInputShutdown;
        if (isReadable && end.unread > 0) {
            int bytes = random.nextBoolean() ? end.unread : 1 + random.nextInt(end.unread);
            end.unread -= bytes;
            transcript.call(end.name + " read " + bytes, () -> Arrays.hashCode(end.in.readNBytes(bytes)));
        } else if (isReadable && !peer.isClosed && !peer.hasSentFin) {
            readFromSilentPeer(end);
        } else if (peer.hasSentFin || !end.hasFailedToWrite) {
            // Linux reports a reset only once; see docs/reference/sockets.md.
            transcript.call(end.name + " read at the end", () -> {
                if (!end.isClosed) {
                    end.socket().setSoTimeout(LONG_MILLIS);
                }
                return end.in.read();
            });
        }
    }

    private void readFromSilentPeer(End end) {
        int choice = random.nextInt(6);
        boolean isVirtual = choice == 0;
        transcript.run(
                end.name + " setSoTimeout", () -> end.socket().setSoTimeout(isVirtual ? LONG_MILLIS : SHORT_MILLIS));
        if (choice > 1) {
            transcript.call(end.name + " read", end.in::read);
        } else {
            transcript.callInterrupted(end.name + " read", isVirtual, end.in::read);
            state(end);
        }
        if (isVirtual) {
            closed(end);
        } else {
            // The JDK counts a pause of the thread against the timeout, even in a read that need not wait.
            transcript.run(end.name + " setSoTimeout", () -> end.socket().setSoTimeout(LONG_MILLIS));
        }
    }

    @Override
    public void close() throws IOException {
        for (End end : ends) {
            end.socket().close();
        }
        for (Listener listener : listeners) {
            listener.socket().close();
        }
        notListening.close();
    }
}
