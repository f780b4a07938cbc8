package io.dunlin.interop.sockets;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Small servers on daemon threads. The proxies connect to nothing: they answer with the destination themselves. */
final class Servers {
    private Servers() {}

    interface Handler {
        void handle(Socket connection) throws IOException;
    }

    private interface Turn {
        void run() throws IOException;
    }

    private static void repeat(Turn turn) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    turn.run();
                }
            } catch (IOException e) {
                System.err.println("a server has stopped: " + e);
            }
        });
    }

    /** Handles the connections of a listener one after the other, and returns its port. */
    static int serve(ServerSocket listener, Handler handler) {
        repeat(() -> {
            try (Socket connection = listener.accept()) {
                handler.handle(connection);
            }
        });
        return listener.getLocalPort();
    }

    /** Answers each datagram with the given text, and reports the address of its sender. */
    static void serve(DatagramSocket socket, String answer, Consumer<InetAddress> senders) {
        repeat(() -> {
            var packet = new DatagramPacket(new byte[100], 100);
            socket.receive(packet);
            senders.accept(packet.getAddress());
            packet.setData(answer.getBytes(StandardCharsets.UTF_8));
            socket.send(packet);
        });
    }

    /** Speaks SOCKS 5 without authentication (RFC 1928). */
    static void socks(Socket connection) throws IOException {
        var in = new DataInputStream(connection.getInputStream());
        in.skipNBytes(1);
        in.skipNBytes(in.readUnsignedByte());
        connection.getOutputStream().write(new byte[] {5, 0});
        in.skipNBytes(3);
        String host = in.readUnsignedByte() == 3
                ? new String(in.readNBytes(in.readUnsignedByte()), StandardCharsets.US_ASCII)
                : InetAddress.getByAddress(in.readNBytes(4)).getHostAddress();
        int port = in.readUnsignedShort();
        connection.getOutputStream().write(new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
        Steps.writeLine(connection, "SOCKS to " + host + ":" + port);
    }

    /** Answers an HTTP request with its request line. After CONNECT it first waits for a line through the tunnel. */
    static void http(Socket connection) throws IOException {
        String request = Steps.readLine(connection);
        String header = request;
        while (!header.isEmpty()) {
            header = Steps.readLine(connection);
        }
        boolean isTunnel = request.startsWith("CONNECT");
        Steps.writeLine(connection, isTunnel ? "HTTP/1.1 200 OK\r\n" : "HTTP/1.0 200 OK\r\n");
        if (isTunnel) {
            Steps.readLine(connection);
        }
        Steps.writeLine(connection, request);
    }
}
