package io.dunlin.interop.sockets;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Prints the outcome of each step of a program, and provides the exchanges that the steps share. */
final class Steps {
    /** The timeout for events that must happen. It only keeps a failing test from hanging. */
    static final int LONG_MILLIS = 60_000;

    private static final String PREFIX = "> ";
    private static final long POLL_NANOS = 100_000;

    private Steps() {}

    /** Returns the outcomes in the output of a program. */
    static List<String> in(String output) {
        return output.lines()
                .filter(line -> line.startsWith(PREFIX))
                .map(line -> line.substring(PREFIX.length()))
                .toList();
    }

    static void step(String name, Callable<? extends @Nullable Object> code) {
        System.out.println(PREFIX + name + ": " + outcome(code));
    }

    /** Returns the result of the code, or the class and the message of its exception. */
    static String outcome(Callable<? extends @Nullable Object> code) {
        try {
            return String.valueOf(code.call());
        } catch (Exception e) {
            e.printStackTrace();
            return e.getClass().getSimpleName() + ": " + e.getMessage();
        }
    }

    interface Disturbance {
        void apply(Thread blocked) throws Exception;
    }

    /**
     * Starts a blocking call on a new thread, disturbs it, and returns its outcome and the interrupt status.
     */
    static String disturbed(boolean isVirtual, Callable<?> call, Disturbance disturbance) throws Exception {
        var task = new FutureTask<>(() -> outcome(call) + ", interrupted " + Thread.interrupted());
        Thread thread = isVirtual
                ? Thread.startVirtualThread(task)
                : Thread.ofPlatform().daemon().start(task);
        while (thread.isAlive() && !isBlocked(thread, isVirtual)) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        disturbance.apply(thread);
        return task.get();
    }

    private static boolean isBlocked(Thread thread, boolean isVirtual) {
        StackTraceElement[] stack = thread.getStackTrace();
        if (Arrays.stream(stack).anyMatch(frame -> frame.getClassName().endsWith(".EpollCalls"))) {
            return true;
        }
        return stack.length > 0
                && List.of("park", "parkNanos", "poll", "accept", "read0", "receive0", "select", "wait")
                        .contains(stack[0].getMethodName())
                && (stack[0].isNativeMethod() || isVirtual);
    }

    /** Runs the garbage collector until the condition holds. */
    static String afterCollection(Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - start > LONG_MILLIS * 1_000_000L) {
                return "never";
            }
            System.gc();
        }
        return "yes";
    }

    static void writeLine(Socket socket, String line) throws IOException {
        socket.getOutputStream().write((line + "\r\n").getBytes(UTF_8));
    }

    /** Reads a line without reading ahead. */
    static String readLine(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        var line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    /** Returns the first line that the peer sends, and closes the socket. */
    static String greeting(Socket socket) throws IOException {
        try (socket) {
            socket.setSoTimeout(LONG_MILLIS);
            return readLine(socket);
        }
    }
}
