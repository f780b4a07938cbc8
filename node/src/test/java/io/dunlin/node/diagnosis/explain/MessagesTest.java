package io.dunlin.node.diagnosis.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessRule;
import io.dunlin.node.diagnosis.explain.Attempt.Outcome;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Access;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Listener;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessagesTest {
    private static <T> void check(T message, Bytes encoded, String hex, Function<Bytes, Optional<T>> decoder) {
        byte[] bytes = encoded.array();
        assertThat(bytes).asHexString().isEqualTo(hex.replace(" ", ""));
        assertThat(decoder.apply(encoded)).contains(message);
        assertThat(decoder.apply(Bytes.wrap(Arrays.copyOf(bytes, bytes.length + 3))))
                .as("with the fields of a later version")
                .contains(message);
        for (int length = 0; length < bytes.length; length++) {
            assertThat(decoder.apply(Bytes.wrap(Arrays.copyOf(bytes, length)))).isEmpty();
        }
    }

    @Test
    void queriesKeepTheirFormat() {
        var port = new Port(IpProtocol.UDP, 53);
        Query backend = new Query.OfBackend(4096, IpAddress.parse("10.0.0.2"), IpAddress.parse("10.0.0.3"), port);
        check(backend, backend.encode(), "01 11 0035 001000 02 040A000002 040A000003", Query::decode);
        Query published = new Query.OfPublishedPort(port);
        check(published, published.encode(), "02 11 0035", Query::decode);
    }

    @Test
    void answersKeepTheirFormat() {
        var backend = new BackendAnswer(
                Access.ALLOWED, AccessRule.parse("api"), Listener.NONE, List.of(80), new EspCounts(3, 4, 258));
        check(backend, backend.encode(), "01 03617069 04 0003 0004 0102 01 0050", BackendAnswer::decode);
        var port = new PortAnswer(4096, "db", 80, false, true, Outcome.REFUSED);
        check(port, port.encode(), "001000 026462 0050 00 01 02", PortAnswer::decode);
    }

    @Test
    void constantsKeepTheirCodes() {
        assertThat(Access.values())
                .startsWith(Access.OPEN, Access.ALLOWED, Access.AUDITED, Access.DENIED, Access.ISOLATED);
        assertThat(Listener.values())
                .startsWith(
                        Listener.UNKNOWN, Listener.LISTENING, Listener.LOOPBACK, Listener.OTHER_ADDRESS, Listener.NONE);
        assertThat(Outcome.values())
                .startsWith(Outcome.SKIPPED, Outcome.ACCEPTED, Outcome.REFUSED, Outcome.SILENT, Outcome.ERROR);
    }

    @Test
    void aServiceNameCannotCarryACommand() {
        var answer = new PortAnswer(4096, "db; reboot", 80, false, true, Outcome.REFUSED);

        assertThat(PortAnswer.decode(answer.encode())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "db", "db:", ":80", "db:0", "db:65536", "db:80/sctp", "fd00::2:80", "http://db:80"})
    void anInvalidTargetIsRejected(String text) {
        assertThatThrownBy(() -> Target.parse(text)).hasMessageContaining("expected NAME:PORT[/udp]");
    }
}
