package io.dunlin.gossip.sockets;

import static io.dunlin.gossip.transport.TransportCounter.*;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the queue with a socket whose buffer fills up, which never happens on loopback. */
class SendQueueTest {
    private static final InetSocketAddress PEER = Stations.at("192.0.2.1", 7946);

    /** The number of this test's packets that fit in the queue without exceeding its limit. */
    private static final int CAPACITY = 256;

    private final TransportCounters counters = new TransportCounters();
    private final List<Integer> sent = new ArrayList<>();
    private final SendQueue queue = new SendQueue((packet, _) -> accept(packet), counters);
    private int room;

    private int accept(ByteBuffer packet) {
        if (room == 0) {
            return 0;
        }
        room--;
        sent.add(packet.getInt(0));
        return packet.remaining();
    }

    private void send(int number) {
        int length = SendQueue.MAX_BYTES / CAPACITY - SendQueue.OVERHEAD;
        queue.send(PEER, ByteBuffer.allocate(length).putInt(number).array());
    }

    @Test
    void aNewPacketDoesNotOvertakeWaitingOnes() {
        send(1);
        room = 10;
        send(2);
        queue.flush();
        send(3);

        assertThat(sent).containsExactly(1, 2, 3);
        assertThat(queue.isEmpty()).isTrue();
        assertThat(counters.get(PACKETS_SENT)).isEqualTo(3);
    }

    @Test
    void aFullQueueDropsPacketsUntilHalfOfItHasBeenSent() {
        for (int i = 0; i < CAPACITY + 11; i++) {
            send(i);
        }
        assertThat(counters.get(PACKETS_NOT_SENT_FULL)).isEqualTo(10);

        room = CAPACITY / 2;
        queue.flush();
        send(-1);
        room = 2;
        queue.flush();
        send(-2);
        room = CAPACITY;
        queue.flush();

        assertThat(sent).hasSize(CAPACITY + 2).doesNotContain(-1).endsWith(CAPACITY, -2);
        assertThat(counters.get(PACKETS_NOT_SENT_FULL)).isEqualTo(11);
    }

    @Test
    void discardedPacketsAreCounted() {
        send(1);
        send(2);
        queue.clear();

        assertThat(counters.get(PACKETS_NOT_SENT_FAILED)).isEqualTo(2);
    }
}
