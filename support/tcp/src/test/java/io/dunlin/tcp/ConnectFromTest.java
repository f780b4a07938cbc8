package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests connections that a host opens from a proxied client's address. */
class ConnectFromTest {
    private static final IpAddress CLIENT = IpAddress.parse("203.0.113.10");
    private static final IpAddress PEER = IpAddress.parse("10.0.0.2");
    private static final FourTuple BACK = new FourTuple(PEER, 80, CLIENT, 4000);

    private final ScriptedPeer script = new ScriptedPeer();

    @Test
    void aConnectionFromAnotherAddressGetsItsReplies() {
        TcpConnection connection = Objects.requireNonNull(script.tcp.connectFrom(CLIENT, 4000, PEER, 80, () -> {}));
        assertThat(script.tcp.connectFrom(CLIENT, 4000, PEER, 80, () -> {}))
                .as("the same once more")
                .isNull();
        Segment syn = script.next();
        assertThat(syn.sourcePort).isEqualTo(4000);
        script.take(BACK, TcpHeader.FLAG_SYN | TcpHeader.FLAG_ACK, 7, syn.sequence + 1, 1000, 0);
        assertThat(connection.state()).isEqualTo(TcpState.ESTABLISHED);
        assertThat(connection.localAddress()).isEqualTo(CLIENT);
    }

    @Test
    void onlyAConnectionInTimeWaitGivesUpItsPort() {
        TcpConnection first = Objects.requireNonNull(script.tcp.connectFrom(CLIENT, 4000, PEER, 80, () -> {}));
        int sequence = script.next().sequence;
        script.take(BACK, TcpHeader.FLAG_SYN | TcpHeader.FLAG_ACK, 7, sequence + 1, 1000, 0);
        script.tcp.endTimeWait(CLIENT, 4000, PEER, 80);
        assertThat(first.state()).isEqualTo(TcpState.ESTABLISHED);

        first.close();
        script.advanceTime(1).take(BACK, TcpHeader.FLAG_FIN | TcpHeader.FLAG_ACK, 8, sequence + 2, 1000, 0);
        assertThat(first.state()).isEqualTo(TcpState.TIME_WAIT);
        script.tcp.endTimeWait(CLIENT, 4000, PEER, 80);

        assertThat(script.tcp.connectFrom(CLIENT, 4000, PEER, 80, () -> {})).isNotNull();
    }

    @Test
    void theSynIsRepeatedOnceIfThePeerAnswersForAnEarlierConnection() {
        assertThat(script.tcp.connectFrom(CLIENT, 4000, PEER, 80, () -> {})).isNotNull();
        int sequence = script.next().sequence;

        script.take(BACK, TcpHeader.FLAG_ACK, 7, sequence + 5000, 1000, 0);
        assertThat(script.next().has(TcpHeader.FLAG_RST)).isTrue();
        Segment repeated = script.next();
        assertThat(repeated.has(TcpHeader.FLAG_SYN)).isTrue();
        assertThat(repeated.sequence).isEqualTo(sequence);

        script.take(BACK, TcpHeader.FLAG_ACK, 7, sequence + 5000, 1000, 0);
        assertThat(script.next().has(TcpHeader.FLAG_RST)).isTrue();
        script.assertSilent();
    }

    @Test
    void otherPacketsToThatAddressAreIgnored() {
        script.take(BACK, TcpHeader.FLAG_SYN, 7, 0, 1000, 0).assertSilent();
        script.take(BACK, TcpHeader.FLAG_ACK, 7, 9, 1000, 0).assertSilent();
    }
}
