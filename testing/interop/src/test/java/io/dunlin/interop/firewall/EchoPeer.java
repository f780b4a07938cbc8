package io.dunlin.interop.firewall;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

/**
 * Serves and calls an echo service with each of the JDK's kinds of sockets. It runs the commands on its standard input,
 * which have the form {@code VERB API HOST PORT}, and prints their results.
 */
public final class EchoPeer {
    /** The kinds of sockets. */
    enum Api {
        SOCKET,
        CHANNEL,
        ASYNCHRONOUS,
        DATAGRAM
    }

    private static final int TIMEOUT_MILLIS = 60_000;

    /** How long to wait for a reply that must not come. A slow machine can hide a fault, but cannot fail a test. */
    private static final int SILENCE_MILLIS = 300;

    private static final Queue<Connection> HELD = new ArrayDeque<>();

    private EchoPeer() {}

    private record Connection(InputStream in, OutputStream out) implements AutoCloseable {
        static Connection of(Socket socket) throws IOException {
            return new Connection(socket.getInputStream(), socket.getOutputStream());
        }

        static Connection of(AsynchronousSocketChannel channel) {
            return new Connection(Channels.newInputStream(channel), Channels.newOutputStream(channel));
        }

        /** Sends a byte, and returns whether it comes back. */
        String exchange() {
            try {
                out.write(1);
            } catch (IOException reset) {
                return "closed";
            }
            return read();
        }

        String read() {
            try {
                return in.read() < 0 ? "closed" : "served";
            } catch (IOException reset) {
                return "closed";
            }
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }

    public static void main(String[] arguments) throws Exception {
        System.out.println("ready");
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String command = input.readLine(); command != null; command = input.readLine()) {
            Object result;
            try {
                result = run(command.split(" ", -1));
            } catch (IOException e) {
                result = e;
            } catch (ExecutionException e) {
                result = e.getCause();
            }
            System.out.println(command + " -> " + result);
        }
    }

    private static Object run(String[] words) throws Exception {
        if (words[0].equals("interfaces")) {
            return NetworkInterface.networkInterfaces()
                    .map(NetworkInterface::getName)
                    .toList();
        }
        if (words[0].equals("await-close")) {
            try (Connection held = HELD.remove()) {
                return held.read();
            }
        }
        if (words[0].equals("reuse")) {
            try (Connection held = HELD.remove()) {
                return held.exchange();
            }
        }
        Api api = Api.valueOf(words[1]);
        var address = new InetSocketAddress(words[2], Integer.parseInt(words[3]));
        if (words[0].equals("listen")) {
            return listen(api, address);
        }
        if (api == Api.DATAGRAM) {
            return send(address, words[0].equals("probe") ? SILENCE_MILLIS : TIMEOUT_MILLIS);
        }
        if (words[0].equals("hold")) {
            Connection held = connect(api, address);
            HELD.add(held);
            return held.exchange();
        }
        try (Connection connection = connect(api, address)) {
            return connection.exchange();
        }
    }

    private static Connection connect(Api api, InetSocketAddress address) throws Exception {
        if (api == Api.ASYNCHRONOUS) {
            var channel = AsynchronousSocketChannel.open();
            channel.connect(address).get();
            return Connection.of(channel);
        }
        Socket socket = api == Api.SOCKET ? new Socket() : SocketChannel.open().socket();
        socket.connect(address, TIMEOUT_MILLIS);
        return Connection.of(socket);
    }

    private static String send(InetSocketAddress address, int timeoutMillis) throws IOException {
        try (var socket = new DatagramSocket()) {
            var packet = new DatagramPacket(new byte[1], 1, address);
            socket.setSoTimeout(timeoutMillis);
            socket.send(packet);
            socket.receive(packet);
            return "served";
        }
    }

    /** Starts a server, and returns the address that it reports. */
    private static SocketAddress listen(Api api, InetSocketAddress address) throws IOException {
        return switch (api) {
            case SOCKET -> {
                var server = new ServerSocket();
                server.bind(address);
                serve(() -> Connection.of(server.accept()));
                yield server.getLocalSocketAddress();
            }
            case CHANNEL -> {
                var server = ServerSocketChannel.open().bind(address);
                serve(() -> Connection.of(server.accept().socket()));
                yield server.getLocalAddress();
            }
            case ASYNCHRONOUS -> {
                var server = AsynchronousServerSocketChannel.open().bind(address);
                serve(() -> Connection.of(server.accept().get()));
                yield server.getLocalAddress();
            }
            case DATAGRAM -> {
                var server = new DatagramSocket(address);
                inBackground(() -> {
                    for (var packet = new DatagramPacket(new byte[1], 1); ; server.send(packet)) {
                        server.receive(packet);
                    }
                });
                yield server.getLocalSocketAddress();
            }
        };
    }

    private static void serve(Callable<Connection> accept) {
        inBackground(() -> {
            while (true) {
                Connection client = accept.call();
                inBackground(() -> {
                    try (client) {
                        return client.in().transferTo(client.out());
                    }
                });
            }
        });
    }

    private static void inBackground(Callable<?> task) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                task.call();
            } catch (Exception e) {
                System.out.println("a server failed: " + e);
            }
        });
    }
}
