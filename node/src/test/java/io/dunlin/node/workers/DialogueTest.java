package io.dunlin.node.workers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DialogueTest {
    private final Dialogue dialogue = new Dialogue();
    private final Object[] sides = {new Object(), new Object()};
    private long now;
    private int turn;

    private void talk(int times, int sources, int packets, long gapNanos) {
        for (int i = 0; i < times; i++) {
            now += gapNanos;
            dialogue.heard(sides[turn++ % sources], packets, now);
        }
    }

    private int packetsUntilItPolls() {
        int packets = 0;
        for (; !dialogue.isOn() && packets < 10_000; packets++) {
            talk(1, 2, 1, 1000);
        }
        return packets;
    }

    private void waitInVain() {
        dialogue.heardNothing(now + Dialogue.PROMPT_NANOS);
        assertThat(dialogue.isOn()).isTrue();
        dialogue.heardNothing(now + Dialogue.PROMPT_NANOS + 1);
        assertThat(dialogue.isOn()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1000", "2, 44, 1000", "2, 1, 1000000"})
    void floodsBulkAndRarePacketsNeverPoll(int sources, int packets, long gapNanos) {
        talk(1000, sources, packets, gapNanos);
        assertThat(dialogue.isOn()).isFalse();
    }

    @Test
    void waitsInVainMakePollingRarerUntilItSucceeds() {
        for (int expected : new int[] {16, 32, 64, 128, 256, 512, 1024, 2048, 4096, 4096}) {
            assertThat(packetsUntilItPolls()).isEqualTo(expected);
            waitInVain();
        }
        talk(4096 + Dialogue.SUCCESS, 2, 1, 1000);
        waitInVain();
        assertThat(packetsUntilItPolls()).isEqualTo(2 * Dialogue.LEAST_PROOF);
    }

    @Test
    void pollingEndsAlsoWhereTheClockStandsStill() {
        assertThat(packetsUntilItPolls()).isEqualTo(Dialogue.LEAST_PROOF);
        for (int i = 0; i < Dialogue.MOST_LOOKS; i++) {
            dialogue.heardNothing(now);
        }
        assertThat(dialogue.isOn()).isFalse();
    }
}
