package io.dunlin.node.edge.mesh;

import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpListener;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Exercises the published-port code so that the JIT compiler has compiled it before real clients arrive. Synthetic
 * clients connect to a loopback port, which forwards to a backend through two user-space socket stacks that are linked
 * in memory. No traffic leaves the host.
 * <pre>
 * clients ── loopback ── TcpPort ── socket stack ── this thread ── socket stack ── echo backend
 * </pre>
 *
 * <p>Confined to the thread that creates it.
 */
public final class MeshWarmUp implements AutoCloseable {
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");

    /** Addresses reserved for documentation (RFC 5737). */
    private static final IpAddress NEAR = IpAddress.parse("192.0.2.1");

    private static final IpAddress FAR = IpAddress.parse("192.0.2.2");

    private static final int PORT = 80;
    private static final int MTU = 1450;
    private static final int CLIENTS = 16;
    private static final int BYTES = 200;

    /** The number of requests after which a client reconnects. */
    private static final int REQUESTS_PER_CONNECTION = 16;

    /**
     * The number of warm-up round trips, the same as in the data path's warm-up. Fewer round trips would not trigger
     * the optimizing JIT compiler.
     */
    private static final int ROUNDS = 20_000;

    private static final int STOP_CHECK_ROUNDS = 512;

    /** How long to park when idle, in nanoseconds, so that the event loop's thread gets CPU time. */
    private static final long PARK_NANOS = 20_000;

    private static final int IDLE_PASSES = 64;

    private final MemoryDevice nearDevice = new MemoryDevice("warm-up", MTU);
    private final MemoryDevice farDevice = new MemoryDevice("warm-up", MTU);
    private final PacketBatch batch = new PacketBatch(64, 65_535);
    private final byte[] buffer = new byte[BYTES];
    private final List<TcpConnection> served = new ArrayList<>();
    private final @Nullable SocketChannel[] clients = new @Nullable SocketChannel[CLIENTS];
    private final int[] requestCounts = new int[CLIENTS];
    private final SocketStack near;
    private final SocketStack far;
    private final EventLoop loop;
    private final HostPort port;
    private final TcpListener backend;

    /** Opens the port on a loop in the caller's network namespace. Closing this object closes the loop. */
    public MeshWarmUp(EventLoop loop, LongSupplier nanoClock, RandomGenerator random) throws IOException {
        this.loop = loop;
        near = new SocketStack("warm-up", nearDevice, List.of(NEAR), _ -> List.of(), nanoClock, random);
        far = new SocketStack("warm-up", farDevice, List.of(FAR), _ -> List.of(), nanoClock, random);
        backend = far.withTcp(tcp -> Objects.requireNonNull(tcp.listen(null, PORT, CLIENTS, () -> {})));
        port = HostPort.tcp(
                loop,
                new IngressEndpoint(near, List.of()),
                new PublishedPort(IpProtocol.TCP, LOOPBACK, 0, PORT, true, PortOptions.DEFAULT));
        loop.call(() -> {
            port.open();
            return true;
        });
        port.setTargets(List.of(new Target(FAR, PORT)));
    }

    /**
     * Runs the warm-up until it completes or {@code stop} returns true.
     *
     * @return whether it ran to completion
     */
    public boolean run(BooleanSupplier stop) throws IOException {
        int responses = 0;
        int idle = 0;
        while (responses < ROUNDS) {
            int before = responses;
            int passed = pass(nearDevice, farDevice) + pass(farDevice, nearDevice);
            far.withTcp(this::serve);
            for (int i = 0; i < CLIENTS; i++) {
                responses += request(i);
            }
            if (responses / STOP_CHECK_ROUNDS > before / STOP_CHECK_ROUNDS && stop.getAsBoolean()) {
                return false;
            }
            idle = passed > 0 || responses > before ? 0 : idle + 1;
            if (idle > IDLE_PASSES) {
                LockSupport.parkNanos(PARK_NANOS);
            }
        }
        return true;
    }

    private int pass(MemoryDevice from, MemoryDevice to) {
        batch.clear();
        int packets = from.receive(batch);
        to.send(batch, 0, packets);
        return packets;
    }

    private boolean serve(TcpStack tcp) {
        for (TcpConnection accepted = backend.accept(); accepted != null; accepted = backend.accept()) {
            accepted.immediate(true);
            served.add(accepted);
        }
        served.removeIf(connection -> {
            int bytes = connection.read(buffer, 0, buffer.length);
            if (bytes > 0) {
                var _ = connection.write(buffer, 0, bytes);
            } else if (bytes < 0) {
                connection.end();
            }
            return bytes < 0;
        });
        return true;
    }

    /**
     * Reads a synthetic client's response and sends its next request. Returns 1 if the client made progress, and 0
     * otherwise.
     */
    private int request(int client) throws IOException {
        SocketChannel open = clients[client];
        if (open == null) {
            open = SocketChannel.open(new InetSocketAddress(LOOPBACK.toInetAddress(), port.number()));
            open.configureBlocking(false);
            clients[client] = open;
            requestCounts[client] = 0;
        } else if (open.read(ByteBuffer.allocate(BYTES)) <= 0) {
            return 0;
        }
        if (requestCounts[client]++ == REQUESTS_PER_CONNECTION) {
            open.close();
            clients[client] = null;
        } else {
            var _ = open.write(ByteBuffer.allocate(BYTES / 2));
        }
        return 1;
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel client : clients) {
            if (client != null) {
                client.close();
            }
        }
        loop.close();
        near.close();
        far.close();
        batch.close();
    }
}
