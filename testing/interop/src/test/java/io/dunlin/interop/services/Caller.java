package io.dunlin.interop.services;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A patient client of the {@link Server}s. It never retries, and tallies every call. */
final class Caller {
    /** The timeout of connecting and reading, which is well above the longest pause. */
    static final int PATIENCE_MILLIS = 100_000;

    private static final long INTERVAL_NANOS = 200_000_000;
    private static final int LONG_CALL_MILLIS = 1000;
    private static final int SMALL_BYTES = 2000;
    private static final int LARGE_BYTES = 100_000;

    enum Kind {
        /** Resolves the name and connects, at a steady rate even while earlier calls wait. */
        FRESH_LOOKUP,
        /** Connects in the same way to the address that the JVM resolved first. */
        CACHED_ADDRESS,
        /** Reuses a connection. */
        POOLED,
        /** Sends a large request, which the backend takes a second to read. */
        LONG_RUNNING,
        /** Uses a connection that was idle throughout the event. Each backend has one. */
        IDLE,
        /** Is one of many that connect at once. */
        BURST,
        /** Resolves the name and connects in a shutdown hook. */
        SHUTDOWN_HOOK
    }

    private interface Call {
        void run() throws IOException;
    }

    private final Map<Kind, Tally> tallies = new EnumMap<>(Kind.class);
    private final Map<String, Connection> idle = new HashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile @Nullable InetAddress cached;
    private volatile boolean isCalling;

    /** Connects until it holds an idle connection to each of these backends, or a call fails. */
    void hold(List<String> backends) {
        while (!idle.keySet().containsAll(backends) && !hasFailed(Kind.FRESH_LOOKUP)) {
            tally(Kind.FRESH_LOOKUP, () -> {
                var connection = new Connection(resolve());
                if (idle.putIfAbsent(connection.backend, connection) != null) {
                    connection.finish(0, SMALL_BYTES);
                }
            });
            LockSupport.parkNanos(INTERVAL_NANOS / 4);
        }
    }

    /** Starts the steady calls. Each kind is made at least once. */
    void start() {
        isCalling = true;
        repeat(() -> spawn(() -> callByName(Kind.FRESH_LOOKUP)));
        repeat(() -> spawn(() -> tally(Kind.CACHED_ADDRESS, () -> new Connection(cached()).finish(0, SMALL_BYTES))));
        repeat(() -> tally(Kind.LONG_RUNNING, () -> new Connection(cached()).finish(LONG_CALL_MILLIS, LARGE_BYTES)));
        for (int i = 0; i < 3; i++) {
            repeat(this::callPooled);
        }
    }

    void startWhenResolved() throws IOException {
        while (cached == null) {
            try {
                cached = resolve();
            } catch (UnknownHostException notYet) {
                LockSupport.parkNanos(INTERVAL_NANOS);
            }
        }
        start();
    }

    void burst(int calls) {
        for (int i = 0; i < calls; i++) {
            spawn(() -> callByName(Kind.BURST));
        }
    }

    void callByName(Kind kind) {
        tally(kind, () -> new Connection(resolve()).finish(0, SMALL_BYTES));
    }

    /** Uses the idle connections, and waits until all calls have ended. */
    void stop() throws InterruptedException {
        isCalling = false;
        idle.values().forEach(connection -> tally(Kind.IDLE, () -> connection.finish(0, LARGE_BYTES)));
        idle.clear();
        for (Thread thread = takeThread(); thread != null; thread = takeThread()) {
            thread.join();
        }
    }

    /** Returns the tallies since the last report, in the order of {@link Kind} and separated by tabs. */
    synchronized String report() {
        var fields = new ArrayList<String>();
        for (Kind kind : Kind.values()) {
            fields.add(tallies.getOrDefault(kind, Tally.NONE).encode());
        }
        tallies.clear();
        return String.join("\t", fields);
    }

    private void callPooled() {
        try (var connection = new Connection(cached())) {
            boolean isLast = false;
            while (!isLast) {
                LockSupport.parkNanos(INTERVAL_NANOS);
                isLast = !isCalling;
                long began = System.nanoTime();
                connection.exchange(isLast, 0, SMALL_BYTES);
                add(Kind.POOLED, new Tally(1, 0, millisSince(began), ""));
            }
        } catch (IOException | RuntimeException e) {
            add(Kind.POOLED, new Tally(0, 1, 0, e.toString()));
        }
    }

    private void tally(Kind kind, Call call) {
        long began = System.nanoTime();
        try {
            call.run();
            add(kind, new Tally(1, 0, millisSince(began), ""));
        } catch (IOException | RuntimeException e) {
            add(kind, new Tally(0, 1, millisSince(began), e + " after " + millisSince(began) + " ms"));
        }
    }

    private synchronized void add(Kind kind, Tally outcome) {
        if (tallies.merge(kind, outcome, Tally::plus).failed() == 1 && outcome.failed() == 1) {
            // This shows where the failure falls among the lines of the agent's log.
            System.out.println("first failure of " + kind + ": " + outcome.example());
        }
    }

    private synchronized boolean hasFailed(Kind kind) {
        return tallies.getOrDefault(kind, Tally.NONE).failed() > 0;
    }

    private static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1_000_000;
    }

    private void repeat(Runnable action) {
        spawn(() -> {
            do {
                action.run();
                LockSupport.parkNanos(INTERVAL_NANOS);
            } while (isCalling);
        });
    }

    private void spawn(Runnable action) {
        var thread = new Thread(action);
        thread.start();
        synchronized (this) {
            threads.add(thread);
        }
    }

    private synchronized @Nullable Thread takeThread() {
        return threads.isEmpty() ? null : threads.remove(0);
    }

    @SuppressWarnings("AddressSelection") // The service has one address.
    private static InetAddress resolve() throws IOException {
        return InetAddress.getByName(Server.SERVICE);
    }

    private InetAddress cached() throws IOException {
        InetAddress address = cached;
        if (address == null) {
            address = resolve();
            cached = address;
        }
        return address;
    }

    private static final class Connection implements Closeable {
        private final Socket socket = new Socket();
        private final String backend;

        Connection(InetAddress address) throws IOException {
            try {
                socket.connect(new InetSocketAddress(address, Server.PORT), PATIENCE_MILLIS);
                socket.setSoTimeout(PATIENCE_MILLIS);
                backend = new DataInputStream(socket.getInputStream()).readUTF();
            } catch (IOException e) {
                socket.close();
                throw e;
            }
        }

        void exchange(boolean isLast, int millis, int length) throws IOException {
            byte[] body = new byte[length];
            ThreadLocalRandom.current().nextBytes(body);
            ByteBuffer request = ByteBuffer.allocate(1 + 2 * Integer.BYTES + length);
            request.put((byte) (isLast ? 1 : 0)).putInt(millis).putInt(length).put(body);
            socket.getOutputStream().write(request.array());
            if (!Arrays.equals(body, socket.getInputStream().readNBytes(length))) {
                throw new IOException("the response of " + backend + " is truncated or wrong");
            }
        }

        /** Makes the last call, and closes the connection. */
        void finish(int millis, int length) throws IOException {
            try (socket) {
                exchange(true, millis, length);
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
