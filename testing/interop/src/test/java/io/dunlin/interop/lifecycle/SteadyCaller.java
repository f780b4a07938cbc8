package io.dunlin.interop.lifecycle;

import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps calling {@link NamedBackend}s at a host and port, on new connections. The input {@code begin} starts a new tally
 * of the calls that begin from then on. For {@code TAG COUNT NAME...}, it prints the tally once the first COUNT calls have
 * ended and the named backends have answered.
 */
public final class SteadyCaller {
    private static final int THREADS = 8;
    private static final int CONNECT_MILLIS = 2000;
    private static final int READ_MILLIS = 5000;
    private static final long PAUSE_NANOS = 50_000_000;

    private volatile Tally tally = new Tally();

    private SteadyCaller() {}

    private static final class Tally {
        private final TreeSet<Integer> open = new TreeSet<>();
        private final Set<String> backends = new TreeSet<>();
        private final List<String> failures = new ArrayList<>();
        private int begun;

        synchronized int begin() {
            open.add(begun);
            return begun++;
        }

        synchronized void end(int call, boolean hasFailed, String result) {
            open.remove(call);
            (hasFailed ? failures : backends).add(result);
            notifyAll();
        }

        synchronized String await(int count, List<String> names) throws InterruptedException {
            while (begun < count || !backends.containsAll(names)) {
                wait();
            }
            int calls = begun;
            while (!open.headSet(calls).isEmpty()) {
                wait();
            }
            return failures.size() + " of " + calls + " failed " + new TreeSet<>(failures);
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var caller = new SteadyCaller();
        for (int i = 0; i < THREADS; i++) {
            var thread = new Thread(() -> caller.call(arguments[0], Integer.parseInt(arguments[1])));
            thread.setDaemon(true);
            thread.start();
        }
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = List.of(line.trim().split(" ", -1));
            if (line.equals("begin")) {
                caller.tally = new Tally();
            } else {
                System.out.println(words.get(0) + " "
                        + caller.tally.await(Integer.parseInt(words.get(1)), words.subList(2, words.size())));
            }
        }
    }

    private void call(String host, int port) {
        while (true) {
            Tally current = tally;
            int call = current.begin();
            long began = System.nanoTime();
            try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
                // A published port accepts before it has a backend, so there the limit must cover the answer.
                socket.setSoTimeout(port == NamedBackend.PORT ? READ_MILLIS : CONNECT_MILLIS);
                socket.getOutputStream().write(0);
                current.end(call, false, new DataInputStream(socket.getInputStream()).readUTF());
            } catch (IOException e) {
                current.end(call, true, e + " after " + (System.nanoTime() - began) / 1_000_000_000 + " s");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
