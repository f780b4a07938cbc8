package io.dunlin.interop.services;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The program of every JVM, which knows nothing of Dunlin. With a name as its argument, it is a backend. It obeys the
 * commands on its standard input, and confirms each one.
 *
 * <p>After SIGTERM, its shutdown hook calls the service. It then carries on as before until the command {@code exit}.
 */
public final class Member {
    static final String DONE = "done:";
    static final String IN_HOOK = "the shutdown hook has made its call";
    static final String LISTENER_CLOSED = "the listener is closed";
    private static final int BUSY_THREADS = 200;

    private Member() {}

    public static void main(String[] arguments) throws Exception {
        Server server = arguments.length == 0 ? null : new Server(arguments[0]);
        var caller = new Caller();
        var mayExit = new CompletableFuture<Boolean>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(caller, server, mayExit)));
        System.out.println(DONE);
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null && !line.equals("exit"); line = input.readLine()) {
            List<String> words = List.of(line.split(" ", -1));
            String result = line;
            switch (words.get(0)) {
                case "hold" -> caller.hold(words.subList(1, words.size()));
                case "start" -> caller.start();
                case "start-when-resolved" -> caller.startWhenResolved();
                case "burst" -> caller.burst(Integer.parseInt(words.get(1)));
                case "compute" -> compute(Integer.parseInt(words.get(1)));
                case "stop" -> caller.stop();
                case "report" -> result = caller.report();
                default -> throw new IllegalArgumentException("unknown command: " + line);
            }
            System.out.println(DONE + result);
        }
        mayExit.complete(true);
    }

    private static void shutDown(Caller caller, @Nullable Server server, CompletableFuture<Boolean> mayExit) {
        caller.callByName(Caller.Kind.SHUTDOWN_HOOK);
        System.out.println(IN_HOOK);
        mayExit.join();
        if (server != null) {
            try {
                server.shutDown();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Keeps many threads busy, with which the node's threads must compete. */
    private static void compute(int seconds) throws InterruptedException {
        var deadline = new CompletableFuture<Long>();
        var threads = new Thread[BUSY_THREADS];
        for (int i = 0; i < threads.length; i++) {
            threads[i] = new Thread(() -> {
                long end = deadline.join();
                while (System.nanoTime() - end < 0) {
                    Thread.onSpinWait();
                }
            });
            threads[i].start();
        }
        deadline.complete(System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds));
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
