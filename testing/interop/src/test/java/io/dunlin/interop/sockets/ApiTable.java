package io.dunlin.interop.sockets;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Binds and connects in the same ways through each TCP API, and prints one line for each API and case. */
public final class ApiTable {
    private static final int TIMEOUT_MILLIS = 30_000;

    private ApiTable() {}

    enum Api {
        SOCKET,
        CHANNEL,
        ASYNCHRONOUS
    }

    private record Listener(Closeable socket, InetSocketAddress local) implements Closeable {
        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    public static void main(String[] arguments) throws Exception {
        for (Api api : Api.values()) {
            for (String bound : List.of("0.0.0.0", "127.0.0.1", "overlay")) {
                try (Listener listener = listen(api, at(bound, 0), false)) {
                    int port = listener.local().getPort();
                    for (String from : List.of("unbound", "0.0.0.0", "127.0.0.1", "overlay")) {
                        var row = new ArrayList<String>();
                        for (String to : List.of("0.0.0.0", "127.0.0.1", "127.0.0.2", "overlay")) {
                            row.add(outcome(
                                    () -> connect(api, from.equals("unbound") ? null : at(from, 0), at(to, port))));
                        }
                        System.out.println(
                                api + " " + from + " to a listener on " + bound + ": " + String.join(" ", row));
                    }
                }
            }
            System.out.println(api + " second listener: " + outcome(() -> listenTwice(api, false)));
            System.out.println(api + " with SO_REUSEPORT: " + outcome(() -> listenTwice(api, true)));
        }
    }

    private static InetSocketAddress at(String host, int port) throws IOException {
        return new InetSocketAddress(
                host.equals("overlay") ? InetAddress.getLocalHost() : InetAddress.getByName(host), port);
    }

    private static String outcome(Callable<Boolean> attempt) throws Exception {
        try {
            return attempt.call() ? "ok" : "wrong";
        } catch (IOException | ExecutionException e) {
            Throwable cause = e instanceof ExecutionException ? Objects.requireNonNull(e.getCause()) : e;
            return cause.getClass().getSimpleName().replace("Exception", "");
        }
    }

    private static boolean listenTwice(Api api, boolean reusesPort) throws IOException {
        try (Listener first = listen(api, new InetSocketAddress(0), reusesPort);
                Listener second = listen(api, first.local(), reusesPort)) {
            return second.local().getAddress().isAnyLocalAddress()
                    && second.local().getPort() == first.local().getPort();
        }
    }

    private static Listener listen(Api api, InetSocketAddress local, boolean reusesPort) throws IOException {
        if (api == Api.SOCKET) {
            var socket = new ServerSocket();
            socket.setOption(StandardSocketOptions.SO_REUSEPORT, reusesPort).bind(local);
            return new Listener(socket, (InetSocketAddress) socket.getLocalSocketAddress());
        }
        NetworkChannel channel =
                api == Api.CHANNEL ? ServerSocketChannel.open() : AsynchronousServerSocketChannel.open();
        channel.setOption(StandardSocketOptions.SO_REUSEPORT, reusesPort).bind(local);
        return new Listener(channel, (InetSocketAddress) Objects.requireNonNull(channel.getLocalAddress()));
    }

    /** Returns whether an option has survived the choice of the network. */
    private static boolean connect(Api api, @Nullable InetSocketAddress local, InetSocketAddress remote)
            throws Exception {
        if (api == Api.SOCKET) {
            try (var socket = new Socket()) {
                socket.setKeepAlive(true);
                if (local != null) {
                    socket.bind(local);
                }
                socket.connect(remote, TIMEOUT_MILLIS);
                return socket.getKeepAlive();
            }
        }
        try (NetworkChannel channel = api == Api.CHANNEL ? SocketChannel.open() : AsynchronousSocketChannel.open()) {
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            if (local != null) {
                channel.bind(local);
            }
            if (channel instanceof SocketChannel blocking) {
                blocking.connect(remote);
            } else {
                ((AsynchronousSocketChannel) channel).connect(remote).get();
            }
            return channel.getOption(StandardSocketOptions.SO_KEEPALIVE);
        }
    }
}
