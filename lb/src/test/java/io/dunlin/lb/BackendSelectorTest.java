package io.dunlin.lb;

import static io.dunlin.lb.BalancerFixture.backend;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackendSelectorTest {
    private static final int CLIENTS = 600;

    @ParameterizedTest
    @CsvSource({"1, 2, 101", "20, 40, 101", "2, 3, 10101", "4, 1, 00100"})
    void roundRobinInterleavesTheTurns(int first, int second, String cycle) {
        BackendSelector selector = selector(
                Strategy.ROUND_ROBIN, backend(1).weight(first), backend(2).weight(second));
        assertThat(choices(selector, 2 * cycle.length())).isEqualTo(cycle.repeat(2));
    }

    @ParameterizedTest
    @CsvSource({"ROUND_ROBIN, 6, 443", "ROUND_ROBIN, 17, 80", "LEAST_FLOWS, 6, 443"})
    void eachPortHasItsOwnTurn(Strategy strategy, int otherProtocol, int otherPort) {
        BackendSelector selector = selector(strategy, backend(1), backend(2));
        var first = new StringBuilder();
        var second = new StringBuilder();

        for (int i = 0; i < 4; i++) {
            first.append(selector.select(0, 1, IpProtocol.TCP, 80));
            second.append(selector.select(0, 1, otherProtocol, otherPort));
        }

        assertThat(first).hasToString("0101");
        assertThat(second).hasToString("1010");
    }

    @Test
    void portsBeyondTheCountersStillRotate() {
        BackendSelector selector = selector(Strategy.ROUND_ROBIN, backend(1), backend(2));
        IntStream.range(0, PortTurns.PORTS).forEach(port -> selector.select(0, 1, IpProtocol.UDP, port));

        assertThat(choices(selector, 4)).isEqualTo("1010");
    }

    @Test
    void leastFlowsRotatesAmongEquals() {
        assertThat(choices(selector(Strategy.LEAST_FLOWS, backend(1), backend(2), backend(3)), 6))
                .isEqualTo("012012");
    }

    @Test
    void clientHashSpreadsOverBackendsOfOneName() {
        String choices = choices(selector(Strategy.CLIENT_HASH, backend(1), movedFirst()), CLIENTS);
        assertThat(choices.replace("0", "")).hasSizeBetween(250, 350);
    }

    @Test
    void aBackendKeepsItsClientsWhenItMovesToAnotherNode() {
        assertThat(choices(selector(Strategy.CLIENT_HASH, movedFirst(), backend(2)), CLIENTS))
                .isEqualTo(choices(selector(Strategy.CLIENT_HASH, backend(1), backend(2)), CLIENTS));
    }

    private static Backend movedFirst() {
        return Backend.of("web.1", "node-09", IpAddress.parse("10.0.0.19"));
    }

    private static BackendSelector selector(Strategy strategy, Backend... backends) {
        Member[] members = IntStream.range(0, backends.length)
                .mapToObj(i -> Member.create(i, 0, backends[i]))
                .toArray(Member[]::new);
        return BackendSelector.of(strategy, members, new Candidates.Cursors(new PortTurns(), new AtomicLong()));
    }

    /** Returns the index of each client's backend as a digit. */
    private static String choices(BackendSelector selector, int clients) {
        var choices = new StringBuilder();
        IntStream.range(0, clients).forEach(client -> choices.append(selector.select(0, client, IpProtocol.TCP, 80)));
        return choices.toString();
    }
}
