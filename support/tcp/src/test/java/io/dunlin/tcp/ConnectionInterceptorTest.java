package io.dunlin.tcp;

import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_RST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a host that intercepts connections to other addresses, and stays silent until each request is decided. */
class ConnectionInterceptorTest {
    private static final int FIRST = ScriptedPeer.PEER_FIRST;
    private static final IpAddress CLIENT = IpAddress.parse("10.0.0.2");
    private static final IpAddress OUTSIDE = IpAddress.parse("203.0.113.1");
    private static final FourTuple TO_OUTSIDE = new FourTuple(CLIENT, ScriptedPeer.PEER_PORT, OUTSIDE, 443);

    private final ScriptedPeer script = new ScriptedPeer();
    private final List<TcpRequest> requests = new ArrayList<>();

    @BeforeEach
    void standIn() {
        script.tcp.standIn(requests::add);
    }

    private TcpRequest ask(int sequence) {
        script.take(TO_OUTSIDE, FLAG_SYN, sequence, 0, 1000, 0).assertSilent();
        return requests.getLast();
    }

    @Test
    void answersForTheTargetOnceTheRequestIsAccepted() {
        TcpRequest request = ask(FIRST);
        assertThat(request.client()).isEqualTo(CLIENT);
        assertThat(request.clientPort()).isEqualTo(ScriptedPeer.PEER_PORT);
        assertThat(request.target()).isEqualTo(OUTSIDE);
        assertThat(request.targetPort()).isEqualTo(443);
        assertThat(request.sequence()).isEqualTo(FIRST);
        TcpConnection connection = Objects.requireNonNull(request.accept(() -> {}));
        Segment answer = script.next();
        assertThat(answer.flags).isEqualTo(FLAG_SYN | FLAG_ACK);
        assertThat(answer.acknowledgment).isEqualTo(FIRST + 1);
        assertThat(answer.sourcePort).isEqualTo(443);
        script.take(TO_OUTSIDE, FLAG_ACK, FIRST + 1, answer.sequence + 1, 1000, 0);
        assertThat(connection.state()).isEqualTo(TcpState.ESTABLISHED);
        assertThat(connection.localAddress()).isEqualTo(OUTSIDE);
        assertThat(request.accept(() -> {})).as("a second time").isNull();
    }

    @Test
    void sendsEarlyDataOnceTheConnectionIsEstablished() {
        TcpConnection connection = Objects.requireNonNull(ask(FIRST).accept(() -> {}));
        Segment answer = script.next();
        assertThat(connection.write(new byte[10], 0, 10)).isEqualTo(10);
        script.assertSilent();
        script.take(TO_OUTSIDE, FLAG_ACK, FIRST + 1, answer.sequence + 1, 1000, 0);
        assertThat(script.next().dataLength).isEqualTo(10);
    }

    @Test
    void answersARepeatedSynWithItsLatestNumbers() {
        TcpRequest request = ask(FIRST);
        ask(FIRST);
        ask(FIRST + 500);
        assertThat(requests).hasSize(1);
        assertThat(request.accept(() -> {})).isNotNull();
        assertThat(script.next().acknowledgment).isEqualTo(FIRST + 501);
    }

    @Test
    void refusesAsTheTargetWould() {
        TcpRequest request = ask(FIRST);
        request.refuse();
        Segment answer = script.next();
        assertThat(answer.flags).isEqualTo(FLAG_RST | FLAG_ACK);
        assertThat(answer.acknowledgment).isEqualTo(FIRST + 1);
        request.refuse();
        script.assertSilent();
        ask(FIRST);
        assertThat(requests).as("the next is another request").hasSize(2);
    }

    @Test
    void sendsNothingForAnIgnoredRequest() {
        ask(FIRST).ignore();
        script.assertSilent();
        ask(FIRST);
        assertThat(requests).hasSize(2);
    }

    @Test
    void resetsSegmentsWithoutAConnection() {
        script.take(TO_OUTSIDE, FLAG_ACK, FIRST, 77, 1000, 0);
        assertThat(script.next().flags).isEqualTo(FLAG_RST);
        assertThat(requests).isEmpty();
    }
}
