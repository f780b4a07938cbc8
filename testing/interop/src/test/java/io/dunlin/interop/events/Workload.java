package io.dunlin.interop.events;

import io.dunlin.interop.lab.UnderlayCapture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;

/**
 * Serves calls, and keeps making its own, each on a new connection. It starts no thread for a call, and outlives any
 * shortage in its JVM, so a call that fails afterwards does so because of Dunlin.
 */
public final class Workload {
    static final int PORT = 8080;

    /** What a workload reports as its failure while it has seen none. */
    static final String UNKNOWN = "too few calls";

    private static final byte[] ANSWER = UnderlayCapture.MARKER.getBytes(StandardCharsets.UTF_8);
    private static final int TIMEOUT_MILLIS = 2000;
    private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();

    /** The number of calls that have succeeded in a row. */
    private final AtomicInteger streak = new AtomicInteger();

    private volatile Object failure = UNKNOWN;

    /** Something that can fail. */
    private interface Step {
        void run() throws IOException;
    }

    /** Calls the host in the argument with the JDK's sockets, which the agent or a TUN device may serve. */
    public static void main(String[] arguments) throws IOException {
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        var workload = new Workload();
        workload.commands().start();
        workload.start(ServerSocketFactory.getDefault(), SocketFactory.getDefault(), arguments[0]);
    }

    Commands commands() {
        return new Faults()
                .commands()
                .add("calls", () -> streak + " " + failure)
                .add("forget-calls", this::forgetCalls);
    }

    private Object forgetCalls() {
        failure = UNKNOWN;
        return streak.getAndSet(0);
    }

    void start(ServerSocketFactory listeners, SocketFactory sockets, String target) throws IOException {
        ServerSocket listener = listeners.createServerSocket(PORT);
        repeat(() -> serve(listener), false);
        repeat(() -> call(sockets, target), true);
    }

    private void repeat(Step step, boolean isCall) {
        Thread.ofPlatform().daemon().start(() -> {
            while (true) {
                try {
                    LockSupport.parkNanos(isCall ? PAUSE_NANOS : PAUSE_NANOS / 10);
                    step.run();
                } catch (Throwable e) {
                    if (isCall) {
                        streak.set(0);
                        failure = e;
                    }
                }
            }
        });
    }

    private static void serve(ServerSocket listener) throws IOException {
        try (Socket socket = listener.accept()) {
            socket.getOutputStream().write(ANSWER);
        }
    }

    private void call(SocketFactory sockets, String target) throws IOException {
        try (Socket socket = sockets.createSocket()) {
            socket.connect(new InetSocketAddress(target, PORT), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            if (!Arrays.equals(socket.getInputStream().readNBytes(ANSWER.length), ANSWER)) {
                throw new IOException("the server did not answer");
            }
        }
        streak.incrementAndGet();
    }
}
