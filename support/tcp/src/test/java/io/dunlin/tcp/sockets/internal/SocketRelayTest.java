package io.dunlin.tcp.sockets.internal;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the chain {@code program ── socket ── SocketRelay ── TCP of a host ── packets ── TCP of another host ──
 * service} within one process.
 */
class SocketRelayTest {
    private static final int MTU = 1450;
    private static final int PORT = 80;
    private static final long POLL = 50_000;
    private static final IpAddress SERVICE = IpAddress.parse("10.0.0.2");

    private final MemoryDevice here = new MemoryDevice("here", MTU);
    private final MemoryDevice there = new MemoryDevice("there", MTU);
    private final SocketStack host = host(here, "10.0.0.1");
    private final SocketStack far = host(there, "10.0.0.2");
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 16);
    private final Thread wire = Thread.ofPlatform().daemon().unstarted(this::pass);
    private volatile boolean isOver;

    @TempDir
    private Path directory;

    private SocketChannel program;
    private SocketChannel socket;
    private TcpConnection connection;
    private Socket service;
    private SocketRelay relay;

    private static SocketStack host(MemoryDevice device, String address) {
        return new SocketStack(
                address, device, List.of(IpAddress.parse(address)), _ -> List.of(), System::nanoTime, new Random(1));
    }

    private void pass() {
        var batch = new PacketBatch(64, 65_535);
        while (!isOver) {
            int passed = pass(batch, here, there) + pass(batch, there, here);
            if (passed == 0) {
                LockSupport.parkNanos(POLL);
            }
        }
    }

    private static int pass(PacketBatch batch, MemoryDevice from, MemoryDevice to) {
        batch.clear();
        int packets = from.receive(batch);
        to.send(batch, 0, packets);
        return packets;
    }

    @BeforeEach
    void connect() throws IOException {
        wire.start();
        var path = UnixDomainSocketAddress.of(directory.resolve("socket"));
        try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                ServerSocket services = far.serverSocketFactory().createServerSocket(PORT)) {
            listener.bind(path);
            program = SocketChannel.open(path);
            socket = listener.accept();
            socket.configureBlocking(false);
            connection = host.withTcp(tcp -> Objects.requireNonNull(tcp.connect(SERVICE, PORT, 0, () -> {})));
            service = services.accept();
        }
        await(() -> host.withTcp(_ -> connection.isConnected()));
        relay = new SocketRelay(host, socket);
    }

    @AfterEach
    void end() throws IOException {
        program.close();
        socket.close();
        host.close();
        far.close();
        isOver = true;
    }

    private void carryUntilOver() {
        await(() -> {
            try {
                relay.ready(); // Spurious readiness is harmless.
                var _ = relay.carry(connection, buffer);
                return relay.isOver();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    private static byte[] noise(int bytes, int seed) {
        var noise = new byte[bytes];
        new Random(seed).nextBytes(noise);
        return noise;
    }

    @Test
    void relaysBothDirectionsUntilBothAreClosed() throws Exception {
        byte[] question = noise(3_000_000, 1);
        byte[] answer = noise(3_000_000, 2);
        var heard = new byte[question.length];
        var received = ByteBuffer.allocate(answer.length + 1);
        Thread asking = Thread.startVirtualThread(() -> unchecked(() -> {
            var data = ByteBuffer.wrap(question);
            while (data.hasRemaining()) {
                program.write(data);
            }
            program.shutdownOutput();
        }));
        Thread serving = Thread.startVirtualThread(() -> unchecked(() -> {
            service.getInputStream().readNBytes(heard, 0, heard.length);
            service.getOutputStream().write(answer);
            service.shutdownOutput();
        }));
        Thread listening = Thread.startVirtualThread(() -> unchecked(() -> {
            while (program.read(received) >= 0) {
                // Read until the end of the stream.
            }
        }));

        carryUntilOver();

        asking.join();
        serving.join();
        listening.join();
        assertThat(Arrays.mismatch(heard, question)).isEqualTo(-1);
        assertThat(received.flip().mismatch(ByteBuffer.wrap(answer))).isEqualTo(-1);
    }

    private interface Action {
        void run() throws IOException;
    }

    private static void unchecked(Action action) {
        try {
            action.run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void propagatesAFinThatArrivedWithTheLastBytes() throws IOException {
        service.getOutputStream().write(new byte[] {1, 2, 3});
        service.shutdownOutput();
        await(() -> host.withTcp(_ -> connection.isEnded()));

        assertThat(relay.carry(connection, buffer)).as("more at once").isFalse();

        var received = ByteBuffer.allocate(10);
        assertThat(program.read(received)).isEqualTo(3);
        assertThat(program.read(received)).isEqualTo(-1);
        assertThat(relay.isOver()).isFalse();
        assertThat(relay.operations()).isEqualTo(SelectionKey.OP_READ);
    }

    @Test
    void reportsThatTheServiceAborted() throws IOException {
        assertThat(relay.carry(connection, buffer)).isFalse();
        abortService();
        assertThatThrownBy(() -> relay.carry(connection, buffer)).isInstanceOf(IOException.class);
    }

    @Test
    void isOverIfTheServiceAbortsAfterItsFin() throws IOException {
        service.shutdownOutput();
        await(() -> host.withTcp(_ -> connection.isEnded()));
        assertThat(relay.carry(connection, buffer)).isFalse();
        abortService();
        assertThat(relay.carry(connection, buffer)).isFalse();
        assertThat(relay.isOver()).isTrue();
    }

    private void abortService() throws IOException {
        service.setSoLinger(true, 0);
        service.close();
        await(() -> host.withTcp(_ -> connection.state() == TcpState.CLOSED));
    }

    @Test
    void theLastMessageOfAProgramThatRejectsAnUploadPrecedesTheReset() throws IOException {
        service.getOutputStream().write(1);
        await(() -> host.withTcp(_ -> connection.available() > 0));
        program.write(ByteBuffer.wrap(new byte[] {7}));
        program.close();

        var _ = host.withTcp(
                _ -> { // The lock keeps the device from fetching the message before the abort.
                    assertThatThrownBy(() -> relay.carry(connection, buffer)).isInstanceOf(IOException.class);
                    connection.abort();
                    return true;
                });

        assertThat(service.getInputStream().read()).isEqualTo(7);
        assertThatThrownBy(() -> service.getInputStream().read()).isInstanceOf(IOException.class);
    }
}
