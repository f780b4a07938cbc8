package com.example.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

/**
 * Measures {@link Servers}. For each input line {@code stream|requests|connect HOST PORT SECONDS}, it prints the bits,
 * the responses or the connections per second. For {@code resolve NAME}, it prints an address.
 */
public final class Clients {
    static final int CHUNK = 1 << 17;

    private static final int CONNECTIONS = 32;
    private static final long POLL_MILLIS = 100;

    private final ByteBuffer input = ByteBuffer.allocateDirect(CHUNK);
    private final ByteBuffer request = ByteBuffer.allocateDirect(64)
            .put("GET / HTTP/1.1\r\nHost: lab\r\n\r\n".getBytes(US_ASCII))
            .flip();

    private Clients() {}

    public static void main(String[] arguments) throws IOException {
        var clients = new Clients();
        var commands = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
        System.out.println("ready");
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("resolve")) {
                System.out.println(InetAddress.getByName(words[1]).getHostAddress());
                continue;
            }
            int port = Integer.parseInt(words[2]);
            long nanos = TimeUnit.SECONDS.toNanos(Long.parseLong(words[3]));
            System.out.println(
                    switch (words[0]) {
                        case "requests" -> clients.measure(new InetSocketAddress(words[1], port), false, nanos);
                        case "stream" -> clients.measure(new InetSocketAddress(words[1], port + 1), true, nanos);
                        case "connect" -> ShortConnections.measure(new InetSocketAddress(words[1], port + 2), nanos);
                        default -> throw new IllegalArgumentException("Unknown command: " + line);
                    });
        }
    }

    private double measure(InetSocketAddress server, boolean isStream, long nanos) throws IOException {
        try (var selector = Selector.open()) {
            for (int i = 0; i < (isStream ? 1 : CONNECTIONS); i++) {
                SocketChannel channel = SocketChannel.open(server).setOption(StandardSocketOptions.TCP_NODELAY, true);
                if (!isStream) {
                    channel.write(request.rewind());
                }
                channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            }
            long total = 0;
            long start = System.nanoTime();
            while (System.nanoTime() - start < nanos) {
                selector.select(POLL_MILLIS);
                for (SelectionKey key : selector.selectedKeys()) {
                    total += receive((SocketChannel) key.channel(), isStream);
                }
                selector.selectedKeys().clear();
            }
            double perSecond = total * 1e9 / (System.nanoTime() - start);
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
            return perSecond;
        }
    }

    /** Returns the number of bits received, or 1 for a complete response, which is followed by the next request. */
    private long receive(SocketChannel channel, boolean isStream) throws IOException {
        int count = channel.read(input.clear());
        if (count < 0) {
            throw new EOFException("The server closed " + channel);
        }
        if (isStream) {
            return (long) count * Byte.SIZE;
        }
        if (count == 0 || input.get(count - 1) != Servers.LAST_BYTE) {
            return 0;
        }
        channel.write(request.rewind());
        return 1;
    }
}
