package io.dunlin.tcp.linux;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** One run of a {@link Scenario} between two hosts. It records what the applications see, and how long they wait. */
final class Trial implements AutoCloseable {
    static final int PORT = 80;

    /** The bytes of every stream repeat this pattern. Its length is prime, so that displaced data is detected. */
    private static final byte[] PATTERN = new byte[65_521];

    /** The time after which a blocked call fails the trial. */
    private static final int TIMEOUT_MILLIS = 60_000;

    /** A silence of this length shows that both stacks have sent everything, including delayed ACKs. */
    private static final long QUIET = MILLISECONDS.toNanos(300);

    static {
        new Random(1).nextBytes(PATTERN);
    }

    /** A step that returns nothing. */
    interface Step {
        void run() throws Exception;
    }

    /** The two ends of a connection. */
    record Ends(Socket client, Socket server) {}

    final Host client;
    final Host server;
    final EmulatedPath path;
    final List<String> transcript = new ArrayList<>();
    final Map<String, Long> millis = new LinkedHashMap<>();
    private final Queue<Closeable> opened = new ConcurrentLinkedQueue<>();

    Trial(Conditions conditions, Host client, Host server) throws IOException {
        this.client = client;
        this.server = server;
        this.path = new EmulatedPath(conditions, client, server);
    }

    // ------------------------------------------------------------------ sockets

    Socket socket(Host host, int port) throws IOException {
        return adopt(host.socket(port));
    }

    private Socket adopt(Socket socket) throws IOException {
        opened.add(socket);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    ServerSocket listen(int backlog) throws IOException {
        ServerSocket listener = server.listen(PORT, backlog);
        opened.add(listener);
        listener.setSoTimeout(TIMEOUT_MILLIS);
        return listener;
    }

    Socket accept(ServerSocket listener) throws IOException {
        return adopt(listener.accept());
    }

    Socket dial() throws IOException {
        Socket socket = socket(client, 0);
        socket.connect(server.at(PORT), TIMEOUT_MILLIS);
        return socket;
    }

    Ends connect() throws IOException {
        try (ServerSocket listener = listen(1)) {
            return new Ends(dial(), accept(listener));
        }
    }

    /** Writes the first bytes of the pattern, in one call if they fit. */
    static void write(Socket socket, int bytes) throws IOException {
        for (int left = bytes; left > 0; left -= PATTERN.length) {
            socket.getOutputStream().write(PATTERN, 0, Math.min(left, PATTERN.length));
        }
    }

    /** Reads what one call of {@link #write} has written, and checks it. */
    static void read(Socket socket, int bytes) throws IOException {
        var buffer = new byte[Math.min(bytes, PATTERN.length)];
        for (int left = bytes; left > 0; left -= buffer.length) {
            int wanted = Math.min(left, buffer.length);
            int count = socket.getInputStream().readNBytes(buffer, 0, wanted);
            if (!Arrays.equals(buffer, 0, count, PATTERN, 0, wanted)) {
                throw new IOException("wrong or missing data, " + left + " bytes before the end");
            }
        }
    }

    /** Sends bytes from one socket to the other, and returns when they have been read. */
    static void transfer(Socket from, Socket to, int bytes) throws Exception {
        if (bytes <= PATTERN.length / 4) {
            write(from, bytes);
            read(to, bytes);
            return;
        }
        Future<?> writer = start(() -> write(from, bytes));
        read(to, bytes);
        writer.get();
    }

    /** Runs a step on a new platform thread. A virtual thread could leave its carrier in a network namespace. */
    static Future<?> start(Step step) {
        var task = new FutureTask<>(() -> {
            step.run();
            return true;
        });
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    // ------------------------------------------------------------------ time

    /** Lets real time pass, because the kernel's timers cannot run on virtual time. */
    static void idle(int millis) throws InterruptedException {
        MILLISECONDS.sleep(millis);
    }

    /** Waits until all packets have arrived, and neither stack has answered for a while. */
    void settle() throws InterruptedException {
        long left = QUIET;
        while (left > 0) {
            NANOSECONDS.sleep(left);
            left = path.busyUntil() + QUIET - System.nanoTime();
        }
    }

    // ------------------------------------------------------------------ results

    /** Records the result of a call, or the type and message of its exception. */
    void see(String label, Callable<?> call) throws Exception {
        try {
            transcript.add(label + ": " + call.call());
        } catch (IOException e) {
            transcript.add(label + ": " + e.getClass().getSimpleName() + ": " + e.getMessage());
        }
    }

    /** Records whether a step succeeds. */
    void attempt(String label, Step step) throws Exception {
        see(label, () -> {
            step.run();
            return "done";
        });
    }

    /** Records how long a step takes. It must succeed. */
    void time(String label, Step step) throws Exception {
        long start = System.nanoTime();
        step.run();
        millis.put(label, NANOSECONDS.toMillis(System.nanoTime() - start));
    }

    /** Records how long it takes to repeat a step. */
    void time(String label, int times, Step step) throws Exception {
        time(label, () -> {
            for (int i = 0; i < times; i++) {
                step.run();
            }
        });
    }

    @Override
    public void close() throws IOException {
        try (path) {
            for (Closeable each : opened) {
                each.close();
            }
        }
    }
}
