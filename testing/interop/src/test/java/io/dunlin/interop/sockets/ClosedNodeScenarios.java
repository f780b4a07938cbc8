package io.dunlin.interop.sockets;

import static io.dunlin.interop.sockets.Steps.greeting;
import static io.dunlin.interop.sockets.Steps.step;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutionException;

/** Closes the socket stack of this JVM's node, and then tries an overlay address that the {@link Decoy} also has. */
final class ClosedNodeScenarios {
    private ClosedNodeScenarios() {}

    static void run(InetSocketAddress remote) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var listener = new ServerSocket(0)) {
            int port = Servers.serve(listener, peer -> Steps.writeLine(peer, "served"));
            closeSocketStack(listener);
            attempt("socket", () -> new Socket(remote.getAddress(), remote.getPort()).close());
            attempt("channel", () -> SocketChannel.open(remote).close());
            attempt("asynchronous channel", () -> {
                try (var channel = AsynchronousSocketChannel.open()) {
                    channel.connect(remote).get();
                }
            });
            attempt("datagram", () -> {
                try (var socket = new DatagramSocket()) {
                    socket.send(new DatagramPacket(new byte[1], 1, remote));
                }
            });
            step("closed node, host destination", () -> greeting(new Socket(loopback, remote.getPort())));
            step("closed node, wildcard listener from the host", () -> greeting(new Socket(loopback, port)));
        }
    }

    private interface Attempt {
        void run() throws IOException, ExecutionException, InterruptedException;
    }

    private static void attempt(String name, Attempt attempt) {
        step("closed node, " + name, () -> {
            try {
                attempt.run();
                return "succeeds";
            } catch (IOException | ExecutionException e) {
                return "fails";
            }
        });
    }

    /** The agent closes its node only just before the JVM halts, so the stack is reached through a listener's fields. */
    private static void closeSocketStack(ServerSocket listener) {
        try {
            Object overlay = field(field(field(listener, "impl"), "router"), "overlay");
            Method sockets = overlay.getClass().getMethod("sockets");
            sockets.setAccessible(true);
            ((AutoCloseable) sockets.invoke(overlay)).close();
        } catch (Exception e) {
            throw new IllegalStateException("cannot close the agent's socket stack", e);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return field.get(owner);
                }
            }
        }
        throw new NoSuchFieldException(name);
    }
}
