package io.dunlin.gossip;

import static io.dunlin.gossip.ProtocolConfig.DEFAULT_VERSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.PushPuller.Exchange;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepairExchangesTest {
    private final VirtualTime time = new VirtualTime();
    private final MemberTable table = new MemberTable(new SplittableRandom(1), Long.MAX_VALUE);
    private Exchange result = new Exchange(0, null);
    private long changes;
    private int exchanges;
    private final RepairExchanges repairs = new RepairExchanges(
            Profile.lan(),
            new SimulatedHost(new SimulatedNetwork(time, 1), 0),
            new SplittableRandom(1),
            table,
            () -> changes,
            done -> {
                exchanges++;
                changes += result.updates();
                done.accept(result);
            });

    @ParameterizedTest
    @CsvSource({"16, 7, 0", "16, 8, 2", "640, 19, 0", "640, 20, 2"})
    void aLargerClusterNeedsALargerBurst(int members, int updates, int expected) {
        IntStream.range(0, members).forEach(i -> table.put(state("m" + i, State.ALIVE), 0));

        round(updates);
        round(0);

        assertThat(exchangesWithin(10_000)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 8, 2", "7, 8, 2", "0, 9, 0", "7, 9, 0"})
    void anyTenConsecutiveRoundsCountTogether(int before, int between, int expected) {
        IntStream.range(0, before).forEach(_ -> round(0));
        round(4);
        IntStream.range(0, between).forEach(_ -> round(0));
        round(4);

        assertThat(exchangesWithin(10_000)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "4, 32"})
    void anEpidemicEndsAndItsOwnUpdatesDoNotRestartIt(int updatesEach, int expected) {
        result = new Exchange(updatesEach, null);

        round(8);
        assertThat(exchangesWithin(10_000)).isEqualTo(expected);
        round(7);
        assertThat(exchangesWithin(10_000)).isZero();
        round(1);
        assertThat(exchangesWithin(10_000)).isEqualTo(expected);
    }

    @Test
    void onlyKnownDunlinMembersAreSentTheDigestOfTheAliveMembers() {
        table.put(state("a", State.ALIVE), 0);
        table.put(
                new NodeState(
                        "b", SimulatedNetwork.address(2), Bytes.EMPTY, 7, State.ALIVE, new Versions(1, 5, 2, 2, 5, 4)),
                0);
        table.put(state("c", State.ALIVE), 0);
        table.put(state("c", State.SUSPECT), 0);

        assertThat(repairs.pingedBy("a").array()).asHexString().isEqualTo("9A692C80");
        assertThat(repairs.pingedBy("b")).isEqualTo(Bytes.EMPTY);
        assertThat(repairs.pingedBy("unknown")).isEqualTo(Bytes.EMPTY);
    }

    @ParameterizedTest
    @CsvSource({"0000, 0", "11, 0", "111, 1", "11011, 0", "1122, 0", "12222, 1"})
    void threeConsecutiveAcksWithTheSameDifferenceCauseACatchUp(String differences, int expected) {
        for (int i = 0; i < differences.length(); i++) {
            table.put(state("m" + i, State.ALIVE), 0);
            ack(differences.charAt(i) - '0');
            repairs.compare(Bytes.EMPTY);
            repairs.compare(Bytes.utf8("coordinates"));
        }

        assertThat(exchanges).isEqualTo(expected);
    }

    @Test
    void catchUpsBackOffUntilAnAckAgrees() {
        var seconds = new ArrayList<Integer>();
        for (int second = 0; second < 25; second++) {
            int difference = second == 20 ? 0 : 1;
            time.after(0, () -> ack(difference));
            if (exchangesWithin(1000) > 0) {
                seconds.add(second);
            }
        }

        assertThat(seconds).containsExactly(2, 3, 5, 9, 17, 23, 24);
    }

    @Test
    void aPingFromAFailedMemberCausesACatchUpUnlessGossipReportsItsReturn() {
        table.departures().remember(state("failed", State.DEAD));
        for (int i = 0; i < 2; i++) {
            repairs.pingedBy("failed");
            assertThat(exchangesWithin(999)).isZero();
            assertThat(exchangesWithin(1)).isOne();
        }

        repairs.pingedBy("failed");
        table.put(state("failed", State.ALIVE), 0);
        assertThat(exchangesWithin(10_000)).isZero();
    }

    @Test
    void pingsFromOtherMembersCauseNothing() {
        table.departures().remember(state("left", State.LEFT));

        repairs.pingedBy("left");
        repairs.pingedBy("unknown");

        assertThat(exchangesWithin(10_000)).isZero();
    }

    private void ack(int difference) {
        repairs.compare(Bytes.wrap(
                ByteBuffer.allocate(4).putInt(table.digest() ^ difference).array()));
    }

    private void round(int updates) {
        changes += updates;
        repairs.checkForBurst();
    }

    private int exchangesWithin(long millis) {
        exchanges = 0;
        time.pass(Duration.ofMillis(millis).toNanos());
        return exchanges;
    }

    private static NodeState state(String name, State state) {
        return new NodeState(name, SimulatedNetwork.address(1), Bytes.EMPTY, 1, state, DEFAULT_VERSIONS);
    }
}
