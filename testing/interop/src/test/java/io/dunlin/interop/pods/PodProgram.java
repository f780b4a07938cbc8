package io.dunlin.interop.pods;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.agent.AgentCaller;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.Channels;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs each line of its input as a command, and prints the result. Its servers say who has called them. */
public final class PodProgram {
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final String REQUEST = "GET %s HTTP/1.1\r\n\r\n";

    /** Counts the connections of all listeners. */
    private static final AtomicInteger ACCEPTED = new AtomicInteger();

    /** Holds back the listeners of the kind {@code late}. */
    private static final CountDownLatch RELEASE = new CountDownLatch(1);

    private static final List<Connection> HELD = new ArrayList<>();

    private PodProgram() {}

    /** A connection of any API. */
    private record Connection(SocketAddress local, SocketAddress remote, InputStream in, OutputStream out) {
        static Connection of(Socket socket) throws IOException {
            return new Connection(
                    socket.getLocalSocketAddress(),
                    socket.getRemoteSocketAddress(),
                    socket.getInputStream(),
                    socket.getOutputStream());
        }

        static Connection of(SocketChannel channel) throws IOException {
            return new Connection(
                    channel.getLocalAddress(),
                    channel.getRemoteAddress(),
                    Channels.newInputStream(channel),
                    Channels.newOutputStream(channel));
        }

        static Connection of(AsynchronousSocketChannel channel) throws IOException {
            return new Connection(
                    channel.getLocalAddress(),
                    channel.getRemoteAddress(),
                    Channels.newInputStream(channel),
                    Channels.newOutputStream(channel));
        }
    }

    public static void main(String[] arguments) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String command = input.readLine(); command != null; command = input.readLine()) {
            try {
                System.out.println(command + " -> " + run(command.split(" ", -1)));
            } catch (Exception e) {
                System.out.println(command + " -> " + e);
            }
        }
    }

    private static Object run(String[] words) throws Exception {
        return switch (words[0]) {
            case "host" ->
                InetAddress.getLocalHost()
                        .equals(InetAddress.getByName(InetAddress.getLocalHost().getHostName()));
            case "interfaces" ->
                NetworkInterface.networkInterfaces()
                        .map(NetworkInterface::getName)
                        .sorted()
                        .toList();
            case "epoll" -> epoll();
            case "fail-loops" -> PodFaults.failLoops();
            case "accepted" -> ACCEPTED.get();
            case "release" -> {
                RELEASE.countDown();
                yield "released";
            }
            case "write-and-exit" -> {
                try (Socket socket = new Socket()) {
                    socket.setSendBufferSize(1 << 20);
                    socket.connect(address(words[1]));
                    socket.getOutputStream().write(new byte[Integer.parseInt(words[2])]);
                }
                System.exit(0);
                yield "exited";
            }
            case "hold" -> {
                HELD.add(connect("socket", address(words[1])));
                yield "connected";
            }
            case "sink" -> sink(address(words[1]));
            case "listen" -> listen(words[1], address(words[2]));
            case "call" -> call(connect(words[1], address(words[2])), words[3]);
            case "connect" -> {
                try (var socket = new Socket()) {
                    socket.connect(address(words[1]), Integer.parseInt(words[2]));
                }
                yield "connected";
            }
            case "call-from" -> {
                InetSocketAddress remote = address(words[2]);
                yield call(
                        Connection.of(
                                new Socket(remote.getAddress(), remote.getPort(), InetAddress.getByName(words[1]), 0)),
                        "/");
            }
            case "send" -> {
                try (var socket = new DatagramSocket()) {
                    socket.send(new DatagramPacket(new byte[1], 1, address(words[1])));
                }
                yield "sent";
            }
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    /** Says whether Netty's epoll claims to be available, after using it regardless. */
    private static String epoll() throws ReflectiveOperationException {
        Class.forName("io.netty.channel.epoll.EpollEventLoopGroup")
                .getConstructor(int.class)
                .newInstance(1);
        return "available: "
                + Class.forName("io.netty.channel.epoll.Epoll")
                        .getMethod("isAvailable")
                        .invoke(null);
    }

    private static InetSocketAddress address(String text) {
        String[] parts = text.split(":", -1);
        return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
    }

    private static String listen(String api, InetSocketAddress local) throws IOException {
        Callable<Connection> accept;
        if (api.equals("socket")) {
            var listener = new ServerSocket(local.getPort(), 50, local.getAddress());
            accept = () -> Connection.of(listener.accept());
        } else if (api.equals("channel")) {
            ServerSocketChannel listener = ServerSocketChannel.open().bind(local);
            accept = () -> Connection.of(listener.accept());
        } else if (api.equals("late")) {
            var listener = new ServerSocket(local.getPort(), 50, local.getAddress());
            accept = () -> {
                RELEASE.await();
                return Connection.of(listener.accept());
            };
        } else if (api.equals("selector")) {
            ServerSocketChannel listener = ServerSocketChannel.open().bind(local);
            Selector selector = Selector.open();
            listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            // Like many programs, this one does not expect null after a selection.
            accept = () -> {
                while (selector.select() == 0) {
                    // Nothing is ready.
                }
                selector.selectedKeys().clear();
                return Connection.of(listener.accept());
            };
        } else {
            AsynchronousServerSocketChannel listener =
                    AsynchronousServerSocketChannel.open().bind(local);
            accept = () -> Connection.of(listener.accept().get());
        }
        start(() -> {
            while (true) {
                Connection connection = accept.call();
                ACCEPTED.incrementAndGet();
                start(() -> serve(connection));
            }
        });
        return "listening";
    }

    /** Accepts one connection, and reads it after the release. */
    private static String sink(InetSocketAddress local) throws IOException {
        var listener = new ServerSocket();
        listener.setReceiveBufferSize(16_384);
        listener.bind(local);
        start(() -> {
            try (listener;
                    Socket socket = listener.accept()) {
                RELEASE.await();
                System.out.println("received " + socket.getInputStream().readAllBytes().length);
            } catch (IOException e) {
                System.out.println("received " + e);
            }
            return true;
        });
        return "listening";
    }

    private static void start(Callable<Boolean> task) {
        var thread = new Thread(new FutureTask<>(task));
        thread.setDaemon(true);
        thread.start();
    }

    private static boolean serve(Connection connection) throws IOException {
        var request = new BufferedReader(new InputStreamReader(connection.in(), UTF_8));
        String first = request.readLine();
        while (!request.readLine().isEmpty()) {
            // The headers are ignored, but unread ones would reset the connection.
        }
        if (first.contains("/forever")) {
            System.out.println("holding a call");
            return request.read() < 0;
        }
        String caller = AgentCaller.of(connection.local(), connection.remote())
                .map(AgentCaller::endpoint)
                .orElse("unknown");
        String client = ((InetSocketAddress) connection.remote()).getAddress().getHostAddress();
        try (OutputStream out = connection.out()) {
            out.write(("HTTP/1.1 202 " + caller + " at " + client + "\r\n\r\n").getBytes(UTF_8));
        }
        return true;
    }

    private static Connection connect(String api, InetSocketAddress remote) throws Exception {
        if (api.equals("socket")) {
            var socket = new Socket();
            socket.connect(remote, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return Connection.of(socket);
        }
        if (api.equals("channel")) {
            return Connection.of(SocketChannel.open(remote));
        }
        AsynchronousSocketChannel channel = AsynchronousSocketChannel.open();
        channel.connect(remote).get();
        return Connection.of(channel);
    }

    private static String call(Connection connection, String path) throws IOException {
        try (var response = new BufferedReader(new InputStreamReader(connection.in(), UTF_8))) {
            connection.out().write(REQUEST.replace("%s", path).getBytes(UTF_8));
            return connection.remote() + " says " + response.readLine();
        }
    }
}
