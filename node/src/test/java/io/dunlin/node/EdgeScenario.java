package io.dunlin.node;

import io.dunlin.node.EdgePath.Ends;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import jdk.net.ExtendedSocketOptions;

/** What two programs do on a {@link EdgePath}. The result says what they observe. */
enum EdgeScenario {
    CLIENT_HALF_CLOSES,
    SERVER_HALF_CLOSES,
    CLIENT_RESETS,
    SERVER_RESETS,
    CLIENT_WRITES_TO_CLOSED_SERVER,
    SERVER_WRITES_TO_CLOSED_CLIENT,
    CLIENT_KEEPS_ALIVE_AND_SERVER_VANISHES,
    SERVER_KEEPS_ALIVE_AND_CLIENT_VANISHES,
    CLOSED_TCP_PORT,
    CLOSED_UDP_PORT,
    DATAGRAMS_OF_ALL_SIZES,
    EMPTY_DATAGRAM,
    FRAGMENTED_PING;

    static final String HANGS = "hangs";

    private static final int STREAM_BYTES = 1 << 20;

    String run(EdgePath path) throws Exception {
        return switch (this) {
            case CLIENT_HALF_CLOSES -> halfClose(path.connect());
            case SERVER_HALF_CLOSES -> halfClose(swap(path.connect()));
            case CLIENT_RESETS -> reset(path.connect());
            case SERVER_RESETS -> reset(swap(path.connect()));
            case CLIENT_WRITES_TO_CLOSED_SERVER -> writeToClosed(path.connect());
            case SERVER_WRITES_TO_CLOSED_CLIENT -> writeToClosed(swap(path.connect()));
            case CLIENT_KEEPS_ALIVE_AND_SERVER_VANISHES -> keepAlive(path.connect(), () -> path.silence(false));
            case SERVER_KEEPS_ALIVE_AND_CLIENT_VANISHES -> keepAlive(swap(path.connect()), () -> path.silence(true));
            case CLOSED_TCP_PORT -> observe(() -> read(path.dial()));
            case CLOSED_UDP_PORT -> closedPort(path.sender());
            case DATAGRAMS_OF_ALL_SIZES -> echoAllSizes(path.datagrams());
            case EMPTY_DATAGRAM -> sendEmpty(path.datagrams());
            case FRAGMENTED_PING -> path.ping(4000) ? "is answered" : HANGS;
        };
    }

    boolean needsIcmp() {
        return this == CLOSED_UDP_PORT || this == FRAGMENTED_PING;
    }

    /** Lets the server take the part that the methods below give to the client. */
    private static Ends<Socket> swap(Ends<Socket> ends) {
        return new Ends<>(ends.server(), ends.client());
    }

    static String observe(Callable<String> action) throws Exception {
        try {
            return action.call();
        } catch (SocketTimeoutException _) {
            return HANGS;
        } catch (ConnectException | PortUnreachableException _) {
            return "is refused";
        } catch (IOException _) {
            return "fails";
        }
    }

    static String read(Socket socket) throws Exception {
        return observe(() -> {
            byte[] all = socket.getInputStream().readAllBytes();
            return "reads " + all.length + " bytes with the hash " + Arrays.hashCode(all);
        });
    }

    private static byte[] noise(int bytes) {
        var noise = new byte[bytes];
        new Random(bytes).nextBytes(noise);
        return noise;
    }

    private static String halfClose(Ends<Socket> ends) throws Exception {
        return transfer(ends) + ", and the other end " + transfer(swap(ends));
    }

    private static String transfer(Ends<Socket> ends) throws Exception {
        var reader = new FutureTask<>(() -> read(ends.server()));
        Thread.ofPlatform().daemon().start(reader);
        ends.client().getOutputStream().write(noise(STREAM_BYTES));
        ends.client().shutdownOutput();
        return reader.get();
    }

    /** Exchanges a byte in each direction, after which every handshake on the path is complete. */
    static void greet(Ends<Socket> ends) throws IOException {
        ends.client().getOutputStream().write(1);
        ends.server().getOutputStream().write(ends.server().getInputStream().read());
        var _ = ends.client().getInputStream().read();
    }

    private static String reset(Ends<Socket> ends) throws Exception {
        greet(ends);
        ends.client().getOutputStream().write(7);
        ends.client().setSoLinger(true, 0);
        ends.client().close();
        return observe(() -> "reads " + ends.server().getInputStream().read() + " and " + read(ends.server()));
    }

    private static String writeToClosed(Ends<Socket> ends) throws Exception {
        ends.server().close();
        return read(ends.client()) + ", and writing "
                + observe(() -> {
                    byte[] data = noise(STREAM_BYTES);
                    for (int i = 0; i < 100; i++) {
                        ends.client().getOutputStream().write(data);
                    }
                    return "succeeds";
                });
    }

    /** Sends no data, because a retransmission would take the place of the probes. */
    private static String keepAlive(Ends<Socket> ends, Runnable vanish) throws Exception {
        Socket socket = ends.client();
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 1);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
        socket.setKeepAlive(true);
        vanish.run();
        return read(socket);
    }

    static DatagramPacket receive(DatagramSocket socket) throws IOException {
        var packet = new DatagramPacket(new byte[1 << 16], 1 << 16);
        socket.receive(packet);
        return packet;
    }

    /** The port is never bound, because a process that another scenario is starting would briefly keep it open. */
    private static String closedPort(DatagramSocket client) throws Exception {
        client.send(new DatagramPacket(new byte[1], 1));
        return observe(() -> "receives " + receive(client).getLength() + " bytes");
    }

    private static String sendEmpty(Ends<DatagramSocket> ends) throws Exception {
        var empty = new DatagramPacket(new byte[0], 0, ends.client().getRemoteSocketAddress());
        ends.client().disconnect(); // The JDK sends no empty datagram from a connected socket.
        ends.client().send(empty);
        return observe(() -> "receives " + receive(ends.server()).getLength() + " bytes");
    }

    static String echoAllSizes(Ends<DatagramSocket> ends) throws Exception {
        for (int size : new int[] {1, 1402, 1403, 1422, 1423, 1472, 1473, 8000, 65_487}) {
            String result = observe(() -> {
                ends.client().send(new DatagramPacket(noise(size), size));
                ends.server().send(receive(ends.server()));
                DatagramPacket echo = receive(ends.client());
                return Arrays.equals(noise(size), Arrays.copyOf(echo.getData(), echo.getLength())) ? "" : "differs";
            });
            if (!result.isEmpty()) {
                return result + " at " + size + " bytes";
            }
        }
        return "all return";
    }
}
