package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/** Two hosts connected by a link without delay. */
final class Wire {
    private static final int MTU = 1500;
    private static final int SLOTS = 1 << 9;

    final TcpStack client;
    final TcpStack server;
    private final TcpListener listener;
    private final Queue toServer = new Queue();
    private final Queue toClient = new Queue();
    private long now;

    /** The packets in transit in one direction. */
    private static final class Queue implements PacketSink {
        private final Memory[] packets =
                Stream.generate(() -> Memory.of(new byte[MTU])).limit(SLOTS).toArray(Memory[]::new);
        private final int[] lengths = new int[SLOTS];
        private int first;
        private int end;

        @Override
        public void send(Memory packet, int bytes) {
            int slot = end++ % SLOTS;
            packet.copyTo(packets[slot], 0, 0, bytes);
            lengths[slot] = bytes;
        }

        /** Delivers the queued packets and returns their number. */
        int deliver(TcpStack to, long nowNanos) {
            int before = first;
            while (first < end) {
                int slot = first++ % SLOTS;
                to.take(packets[slot], lengths[slot], nowNanos);
            }
            return first - before;
        }
    }

    Wire() {
        client = new TcpStack(List.of(IpAddress.parse("10.0.0.1")), MTU, new Random(1), toServer);
        server = new TcpStack(List.of(IpAddress.parse("10.0.0.2")), MTU, new Random(2), toClient);
        listener = Objects.requireNonNull(server.listen(null, 80, 1, () -> {}));
    }

    /** The client and server sides of a connection. */
    record Pair(TcpConnection client, TcpConnection server) {}

    Pair connect() {
        TcpConnection dialled = Objects.requireNonNull(client.connect(IpAddress.parse("10.0.0.2"), 80, 0, () -> {}));
        settle();
        return new Pair(dialled, Objects.requireNonNull(listener.accept()));
    }

    /** Exchanges packets until none are left, and returns their number. */
    int settle() {
        int packets = 0;
        int some = 1;
        while (some > 0) {
            now += 1000;
            some = toServer.deliver(server, now) + toClient.deliver(client, now);
            packets += some;
        }
        return packets;
    }

    /** Advances the time and runs the timers. */
    void advanceTime(long nanos) {
        now += nanos;
        client.tick(now);
        server.tick(now);
        settle();
    }

    /** Advances the time while the server is paused, and loses what the client sends meanwhile. */
    void pauseServer(long nanos) {
        for (long end = now + nanos; now < end; ) {
            now = Math.min(end, client.due());
            client.tick(now);
            toServer.first = toServer.end;
        }
    }
}
