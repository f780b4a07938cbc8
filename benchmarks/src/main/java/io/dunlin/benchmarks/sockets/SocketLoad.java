package io.dunlin.benchmarks.sockets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;

/**
 * A load generator that uses either kernel sockets or the sockets of an embedded endpoint. It reads one command per
 * line and prints one number per command, so that the JVM stays warm between measurements.
 * <pre>
 *   stream ADDRESS SECONDS        throughput to port {@value #SINK}, in bits per second
 *   answers ADDRESS SECONDS       median round-trip time of 64 bytes to port {@value #ECHO}, in microseconds
 *   connections ADDRESS SECONDS   HTTP requests per second to port {@value #WEB}, each on a new connection
 * </pre>
 */
public final class SocketLoad {
    static final int SINK = 9001;
    static final int ECHO = 9002;
    static final int WEB = 80;

    private static final int CHUNK = 128 << 10;
    private static final int MESSAGE_BYTES = 64;
    private static final int PARALLEL = 16;
    private static final byte[] REQUEST = "GET / HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n".getBytes(UTF_8);

    private final SocketFactory client;

    private SocketLoad(SocketFactory client) {
        this.client = client;
    }

    /** Runs the program. The arguments are {@code kernel}, or {@code overlay NAME UNDERLAY-ADDRESS ADDRESS JOIN}. */
    public static void main(String[] args) throws Exception {
        if (args[0].equals("kernel")) {
            run(SocketFactory.getDefault(), ServerSocketFactory.getDefault());
            return;
        }
        var config = NodeConfig.named(args[1])
                .dataPath(args[2])
                .underlayMtu(1500)
                .join(args[4])
                .plaintext();
        try (var node = OverlayNode.start(config)) {
            node.warmUp();
            Endpoint own = node.network(NetworkSpec.named("lab").vni(4096).subnet("10.79.0.0/24"))
                    .attach(EndpointSpec.named(args[1]).address(args[3]).sockets());
            run(own.socketFactory(), own.serverSocketFactory());
        }
    }

    private static void run(SocketFactory client, ServerSocketFactory server) throws IOException, InterruptedException {
        serve(server.createServerSocket(SINK), socket -> {
            var chunk = new byte[CHUNK];
            int bytes = 0;
            while (bytes >= 0) {
                bytes = socket.getInputStream().read(chunk);
            }
        });
        serve(server.createServerSocket(ECHO), socket -> {
            socket.setTcpNoDelay(true);
            var message = new byte[MESSAGE_BYTES];
            while (socket.getInputStream().readNBytes(message, 0, MESSAGE_BYTES) == MESSAGE_BYTES) {
                socket.getOutputStream().write(message);
            }
        });
        var load = new SocketLoad(client);
        System.out.println("ready");
        var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            try (var command = new Scanner(line)) {
                String what = command.next();
                String address = command.next();
                long nanos = TimeUnit.SECONDS.toNanos(command.nextInt());
                System.out.println(
                        switch (what) {
                            case "stream" -> load.stream(address, nanos);
                            case "answers" -> load.answers(address, nanos);
                            case "connections" -> load.connections(address, nanos);
                            default -> throw new IllegalArgumentException(line);
                        });
            }
        }
    }

    private interface Service {
        void run(Socket socket) throws IOException;
    }

    private static void serve(ServerSocket listening, Service service) {
        Thread.ofVirtual().start(() -> {
            while (true) {
                try {
                    Socket socket = listening.accept();
                    Thread.ofPlatform().daemon().start(() -> {
                        try (socket) {
                            service.run(socket);
                        } catch (IOException e) {
                            System.err.println(e);
                        }
                    });
                } catch (IOException e) {
                    return;
                }
            }
        });
    }

    private double stream(String address, long nanos) throws IOException {
        try (Socket socket = client.createSocket(address, SINK)) {
            var chunk = new byte[CHUNK];
            var out = socket.getOutputStream();
            long sent = 0;
            long begin = System.nanoTime();
            while (System.nanoTime() - begin < nanos) {
                out.write(chunk);
                sent += CHUNK;
            }
            socket.shutdownOutput();
            int end = socket.getInputStream().read(); // Returns when the sink has received everything.
            if (end >= 0) {
                throw new IOException("unexpected data from the sink");
            }
            return sent * 8.0 * TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - begin);
        }
    }

    private double answers(String address, long nanos) throws IOException {
        try (Socket socket = client.createSocket(address, ECHO)) {
            socket.setTcpNoDelay(true);
            var message = new byte[MESSAGE_BYTES];
            var times = new long[1 << 20];
            int count = 0;
            long begin = System.nanoTime();
            long before = begin;
            while (before - begin < nanos && count < times.length) {
                socket.getOutputStream().write(message);
                if (socket.getInputStream().readNBytes(message, 0, MESSAGE_BYTES) != MESSAGE_BYTES) {
                    throw new IOException("the echo server closed the connection");
                }
                long now = System.nanoTime();
                times[count++] = now - before;
                before = now;
            }
            Arrays.sort(times, 0, count);
            return times[count / 2] / 1e3;
        }
    }

    private double connections(String address, long nanos) throws InterruptedException {
        var done = new AtomicLong();
        long begin = System.nanoTime();
        var threads = new Thread[PARALLEL];
        for (int i = 0; i < PARALLEL; i++) {
            threads[i] = Thread.ofVirtual().start(() -> {
                while (System.nanoTime() - begin < nanos) {
                    try (Socket socket = client.createSocket(address, WEB)) {
                        socket.getOutputStream().write(REQUEST);
                        if (new String(socket.getInputStream().readAllBytes(), UTF_8).startsWith("HTTP/1.1 200")) {
                            done.incrementAndGet();
                        }
                    } catch (IOException e) {
                        System.err.println(e);
                    }
                }
            });
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return done.get() * 1e9 / (System.nanoTime() - begin);
    }
}
