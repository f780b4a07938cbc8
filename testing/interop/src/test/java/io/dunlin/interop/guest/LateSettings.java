package io.dunlin.interop.guest;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.ServerSocketChannel;
import java.security.SecureRandom;
import java.security.Security;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/** Sets the properties in its arguments, looks up the other arguments, and prints the effects. */
@SuppressWarnings("AddressSelection") // The JDK's choice of an address is what is observed.
public final class LateSettings {
    private static final int TIMEOUT_MILLIS = 10_000;

    private LateSettings() {}

    public static void main(String[] arguments) throws Exception {
        for (String argument : arguments) {
            String[] parts = argument.split("=", 2);
            if (parts.length == 1) {
                System.out.println(InetAddress.getByName(argument));
            } else if (parts[0].equals("securerandom.source") || parts[0].equals("crypto.policy")) {
                Security.setProperty(parts[0], parts[1]);
            } else {
                System.setProperty(parts[0], parts[1]);
            }
        }
        System.out.println("effects -> "
                + List.of(addresses(), sockets(), seeds(), pool(), Locale.getDefault(Locale.Category.FORMAT)));
    }

    private static List<Object> addresses() throws IOException {
        NetworkInterface loopback = NetworkInterface.getByName("lo");
        return List.of(
                List.of(InetAddress.getAllByName("localhost")),
                InetAddress.getByName("127.0.0.1").getHostName(),
                InetAddress.getLoopbackAddress(),
                new InetSocketAddress(0),
                Collections.list(loopback.getInetAddresses()),
                loopback.inetAddresses().count(),
                loopback.getInterfaceAddresses());
    }

    private static List<Object> sockets() throws IOException {
        try (var listener = new ServerSocket(0);
                var channel = ServerSocketChannel.open().bind(null);
                var asynchronous = AsynchronousServerSocketChannel.open().bind(null);
                var datagrams = new DatagramSocket(0)) {
            var packet =
                    new DatagramPacket(new byte[1], 1, new InetSocketAddress("127.0.0.1", datagrams.getLocalPort()));
            datagrams.setSoTimeout(TIMEOUT_MILLIS);
            datagrams.send(packet);
            datagrams.receive(packet);
            return List.of(
                    describe((InetSocketAddress) listener.getLocalSocketAddress()),
                    describe((InetSocketAddress) channel.getLocalAddress()),
                    describe((InetSocketAddress) asynchronous.getLocalAddress()),
                    datagrams.getLocalAddress().getHostAddress(),
                    packet.getAddress().getHostAddress());
        }
    }

    private static List<Object> describe(InetSocketAddress bound) throws IOException {
        return List.of(
                bound.getAddress().getHostAddress(),
                accepts("127.0.0.1", bound.getPort()),
                accepts("::1", bound.getPort()));
    }

    private static boolean accepts(String address, int port) throws IOException {
        try (var socket = new Socket(address, port)) {
            return socket.isConnected();
        } catch (SocketException refusedOrUnsupported) {
            return false;
        }
    }

    private static List<Object> seeds() throws Exception {
        var random = new SecureRandom();
        byte[] zeros = new byte[16];
        return List.of(
                random.getAlgorithm(),
                Arrays.equals(random.generateSeed(zeros.length), zeros),
                Arrays.equals(SecureRandom.getInstance("NativePRNG").generateSeed(zeros.length), zeros));
    }

    /** Returns the common pool's parallelism, and whether that many tasks run at once. */
    private static List<Object> pool() throws InterruptedException {
        int size = ForkJoinPool.getCommonPoolParallelism();
        var running = new CountDownLatch(size);
        for (int i = 0; i < size; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                running.countDown();
                try {
                    running.await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
        return List.of(size, running.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
    }
}
