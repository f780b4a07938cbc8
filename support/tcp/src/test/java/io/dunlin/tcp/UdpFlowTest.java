package io.dunlin.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a host that proxies UDP for external clients to port 53 of another host. */
class UdpFlowTest {
    private static final IpAddress CLIENT = IpAddress.parse("203.0.113.10");
    private static final IpAddress SERVER = IpAddress.parse("10.0.0.2");
    private static final List<IpAddress> SERVER_ADDRESSES = List.of(SERVER, IpAddress.parse("fd00::2"));

    private final Queue<Memory> toServer = new ArrayDeque<>();
    private final Queue<Memory> toHost = new ArrayDeque<>();
    private final UdpStack host = stack(List.of(IpAddress.parse("10.0.0.1"), IpAddress.parse("fd00::1")), toServer);
    private final UdpStack server = stack(SERVER_ADDRESSES, toHost);
    private int changes;

    private static UdpStack stack(List<IpAddress> addresses, Queue<Memory> to) {
        return new UdpStack(
                addresses, 1450, new Random(1), (packet, bytes) -> to.add(Memory.of(packet.toArray(0, bytes))));
    }

    private void carry() {
        while (!toServer.isEmpty() || !toHost.isEmpty()) {
            carry(toServer, server);
            carry(toHost, host);
        }
    }

    private static void carry(Queue<Memory> packets, UdpStack to) {
        for (Memory next = packets.poll(); next != null; next = packets.poll()) {
            to.take(next, next.size(), 1);
        }
    }

    private UdpFlow flow(String client, int port, String target) {
        return Objects.requireNonNull(
                host.openFrom(IpAddress.parse(client), port, IpAddress.parse(target), 53, () -> changes++));
    }

    private static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    @Test
    void flowsAndTheirQueuesAreChargedToTheBudgetUntilTheyClose() {
        var budget = new BufferBudget(1 << 20);
        host.chargeTo(budget);
        UdpPort port = Objects.requireNonNull(server.open(null, 53, () -> {}));
        int opened = 0;
        while (host.openFrom(CLIENT, 1 + opened, SERVER, 53, () -> {}) != null) {
            opened++;
            assertThat(port.send(CLIENT, opened, new byte[1000])).isTrue();
            carry();
        }

        assertThat(opened).isBetween(500, 2000);
        assertThat(budget.used()).isBetween(budget.limit() / 2 + 100_000, budget.limit());
        assertThat(budget.isFull()).as("TCP is still admitted").isFalse();
        host.closeAll();
        assertThat(budget.used()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"203.0.113.10, 10.0.0.2", "2001:db8::10, fd00::2"})
    void theServerSeesTheClientAndTheClientGetsItsAnswer(String client, String target) {
        UdpPort port = Objects.requireNonNull(server.open(null, 53, () -> {}));
        UdpFlow flow = flow(client, 4000, target);
        UdpFlow other = flow(client, 4001, target);
        assertThat(flow.send(text("question"))).isTrue();
        carry();
        UdpPort.Datagram question = Objects.requireNonNull(port.poll());
        assertThat(question.address()).hasToString(client);
        assertThat(question.port()).isEqualTo(4000);
        assertThat(question.data()).isEqualTo(text("question"));

        port.send(question.address(), question.port(), "answer".getBytes(UTF_8));
        carry();
        assertThat(changes).isEqualTo(1);
        assertThat(flow.poll()).asString(UTF_8).isEqualTo("answer");
        assertThat(flow.poll()).isNull();
        assertThat(other.poll()).isNull();
    }

    @Test
    void aClientLearnsThatThePortIsUnreachable() {
        UdpFlow flow = flow("203.0.113.10", 4000, "10.0.0.2");
        flow.send(text("question"));
        carry();
        assertThat(changes).isEqualTo(1);
        assertThat(flow.takeRefusal()).isTrue();
        assertThat(flow.takeRefusal()).isFalse();
    }

    @Test
    void aFourTupleHasOneFlowUntilItIsClosed() {
        UdpPort port = Objects.requireNonNull(server.open(null, 53, () -> {}));
        UdpFlow first = flow("203.0.113.10", 4000, "10.0.0.2");
        assertThat(host.openFrom(CLIENT, 4000, SERVER, 53, () -> {})).isNull();
        first.close();
        assertThat(changes).isEqualTo(1);
        assertThat(first.send(text("late"))).isFalse();
        port.send(CLIENT, 4000, new byte[1]);
        carry();
        assertThat(first.poll()).isNull();
        assertThat(host.openFrom(CLIENT, 4000, SERVER, 53, () -> {})).isNotNull();
    }

    @Test
    void theHostCanOpenAFlowFromItsOwnAddress() {
        UdpPort port = Objects.requireNonNull(server.open(null, 53, () -> {}));
        UdpFlow flow = Objects.requireNonNull(host.connect(SERVER, 53, () -> {}));
        flow.send(text("question"));
        carry();
        UdpPort.Datagram question = Objects.requireNonNull(port.poll());
        assertThat(question.address()).hasToString("10.0.0.1");
        assertThat(question.port()).isEqualTo(flow.port());
    }

    @Test
    void unreadDataIsLimitedPerFlowAndInTotal() {
        UdpPort port = Objects.requireNonNull(server.open(null, 53, () -> {}));
        int kept = 0;
        for (int client = 1; client <= 20; client++) {
            UdpFlow flow = flow("203.0.113.10", client, "10.0.0.2");
            changes = 0;
            for (int i = 0; i < 2000; i++) {
                port.send(CLIENT, client, new byte[1400]);
                carry();
            }
            assertThat(changes).isLessThanOrEqualTo(UdpFlow.MAX_QUEUED_BYTES / 1400);
            kept += changes;
            assertThat(flow.poll() == null).isEqualTo(changes == 0);
        }
        assertThat(kept * 1400L).isBetween(1L << 23, 1L << 24);
    }
}
