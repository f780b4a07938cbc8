package com.example.load;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Both ends of connections that carry one small request and its response, through blocking sockets. */
final class ShortConnections {
    private static final int MESSAGE_BYTES = 64;

    private ShortConnections() {}

    /** Starts a thread that serves a port of the wildcard address. */
    static void serve(int port) throws IOException {
        var listener = new ServerSocket(port);
        var acceptor = new Thread(() -> {
            var message = new byte[MESSAGE_BYTES];
            while (true) {
                try (Socket socket = listener.accept()) {
                    receive(socket, message);
                    socket.getOutputStream().write(message);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        });
        acceptor.setDaemon(true);
        acceptor.start();
    }

    /** Returns the number of connections per second. */
    static double measure(InetSocketAddress server, long nanos) throws IOException {
        var message = new byte[MESSAGE_BYTES];
        long count = 0;
        long start = System.nanoTime();
        for (; System.nanoTime() - start < nanos; count++) {
            try (var socket = new Socket()) {
                socket.connect(server);
                socket.getOutputStream().write(message);
                receive(socket, message);
                // A reset leaves nothing in TIME_WAIT, which would use up the ephemeral ports within seconds.
                socket.setSoLinger(true, 0);
            }
        }
        return count * 1e9 / (System.nanoTime() - start);
    }

    private static void receive(Socket socket, byte[] message) throws IOException {
        if (socket.getInputStream().readNBytes(message, 0, message.length) < message.length) {
            throw new EOFException("The peer closed " + socket);
        }
    }
}
