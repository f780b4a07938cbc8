package com.example.start;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.spi.SelectorProvider;

/** Both ends of an echo of one byte, over TCP and UDP. A call is never repeated. */
public record Echo(SelectorProvider sockets) {
    private static final int PORT = 7007;
    private static final int TIMEOUT_MILLIS = 5000;

    private interface Step {
        void run() throws IOException;
    }

    public void serve() throws IOException {
        var address = new InetSocketAddress(PORT);
        ServerSocket tcp = sockets.openServerSocketChannel().bind(address).socket();
        DatagramSocket udp = sockets.openDatagramChannel().bind(address).socket();
        repeat(() -> {
            try (Socket client = tcp.accept()) {
                client.getOutputStream().write(client.getInputStream().read());
            }
        });
        repeat(() -> {
            var packet = new DatagramPacket(new byte[1], 1);
            udp.receive(packet);
            udp.send(packet);
        });
    }

    public void call(InetAddress host, boolean isUdp) throws IOException {
        var server = new InetSocketAddress(host, PORT);
        if (isUdp) {
            try (DatagramSocket socket = sockets.openDatagramChannel().socket()) {
                var packet = new DatagramPacket(new byte[1], 1, server);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.send(packet);
                socket.receive(packet);
            }
            return;
        }
        try (Socket socket = sockets.openSocketChannel().socket()) {
            socket.connect(server, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(1);
            if (socket.getInputStream().read() != 1) {
                throw new IOException(server + " closed the connection without an echo");
            }
        }
    }

    private static void repeat(Step step) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    step.run();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
