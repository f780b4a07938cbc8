package io.dunlin.lb.dns.server;

import io.dunlin.testkit.NameServer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A dnsmasq process on loopback that serves the given records, and is killed when it is closed. */
final class Dnsmasq implements AutoCloseable {
    private static final int PORT = 5300;
    private static final AtomicInteger STARTED = new AtomicInteger();
    private static final int READY_MILLIS = 20_000;

    private final Process process;
    private final InetSocketAddress address;

    private Dnsmasq(Process process, InetSocketAddress address) {
        this.process = process;
        this.address = address;
    }

    /**
     * Starts dnsmasq and waits until it responds.
     *
     * @param records dnsmasq options, such as {@code --host-record=a.test,192.0.2.1}
     */
    static Dnsmasq start(Path log, List<String> records) throws IOException, InterruptedException {
        // Use a unique address, because a port that is free now may be taken by the time dnsmasq binds it.
        long pid = ProcessHandle.current().pid();
        var address = new InetSocketAddress(
                "127." + (53 + STARTED.getAndIncrement() % 100) + "." + (pid >> 8 & 0xff) + "." + (pid & 0xff), PORT);
        Stream<String> settings = Stream.of(
                "--bind-interfaces", "--listen-address=" + address.getHostString(), "--port=" + PORT, "--local-ttl=60");
        String[] command =
                NameServer.command(Stream.concat(settings, records.stream()).toArray(String[]::new));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        var server = new Dnsmasq(process, address);
        server.awaitReady();
        return server;
    }

    /** Queries the server until it responds. Until then, the kernel immediately reports the port as unreachable. */
    private void awaitReady() throws IOException {
        byte[] query = {0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 1};
        long tries = READY_MILLIS / 10;
        for (long i = 0; i < tries && process.isAlive(); i++) {
            try (var socket = new DatagramSocket()) {
                socket.connect(address);
                socket.setSoTimeout(10);
                socket.send(new DatagramPacket(query, query.length));
                socket.receive(new DatagramPacket(new byte[512], 512));
                return;
            } catch (SocketTimeoutException | SocketException e) {
                Thread.onSpinWait();
            }
        }
        close();
        throw new AssertionError("dnsmasq does not answer at " + address);
    }

    InetSocketAddress address() {
        return address;
    }

    /** Kills the process with SIGKILL and waits for it to exit. */
    void kill() {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        kill();
    }
}
