package io.dunlin.node.workers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** Looks until the worker would sleep; the next packet comes so long after the last. */
    private void waitInVain(long gapNanos) {
        dialogue.heardNothing(now + Dialogue.PROMPT_NANOS);
        assertThat(dialogue.isOn()).isTrue();
        dialogue.heardNothing(now + Dialogue.PROMPT_NANOS + 1);
        assertThat(dialogue.isOn()).isFalse();
        talk(1, 2, 1, gapNanos);
    }

    private void fallSilent() {
        waitInVain(Dialogue.PATIENCE_NANOS + 1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1000", "2, 44, 1000", "2, 1, 1000000"})
    void floodsBulkAndRarePacketsNeverPoll(int sources, int packets, long gapNanos) {
        talk(1000, sources, packets, gapNanos);
        assertThat(dialogue.isOn()).isFalse();
    }

    @Test
    void bulkEndsADialogueAtOnce() {
        packetsUntilItPolls();
        talk(1, 2, 44, 1000);
        assertThat(dialogue.isOn()).isFalse();
    }

    @Test
    void aPeerThatStillSleepsIsPromptEnough() {
        talk(Dialogue.PROOF, 2, 1, 300_000);
        assertThat(dialogue.isOn()).isTrue();
    }

    @Test
    void dialoguesThatEndMakePollingRarerUntilItSucceeds() {
        for (int expected : new int[] {16, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096, 4096}) {
            assertThat(packetsUntilItPolls()).isEqualTo(expected);
            fallSilent();
        }
        talk(4096 + Dialogue.SUCCESS, 2, 1, 1000);
        fallSilent();
        assertThat(packetsUntilItPolls()).isEqualTo(16);
    }

    @Test
    void latePacketsEndADialogueOnlyWhenTheyHaveUsedUpItsPatience() {
        packetsUntilItPolls();
        for (int i = 0; i < 20; i++) {
            waitInVain(Dialogue.PATIENCE_NANOS / 20);
            talk(Dialogue.SUCCESS - 1, 2, 1, 1000);
        }
        waitInVain(Dialogue.PATIENCE_NANOS / 20);
        assertThat(dialogue.isOn()).isFalse();
    }

    @Test
    void successRenewsThePatience() {
        packetsUntilItPolls();
        for (int i = 0; i < 10; i++) {
            waitInVain(Dialogue.PATIENCE_NANOS);
            assertThat(dialogue.isOn()).isTrue();
            talk(Dialogue.SUCCESS, 2, 1, 1000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLookThatLostTheProcessorBeginsALongPause(boolean hasFound) {
        packetsUntilItPolls();
        now += Dialogue.LONGEST_LOOK_NANOS + 1;
        if (!hasFound) {
            dialogue.heardNothing(now);
        }
        talk(1, 2, 1, 0);
        assertThat(packetsUntilItPolls()).isEqualTo(1024);
    }

    @Test
    void aPauseEndsThoughSomeOfItsPacketsAreLate() {
        packetsUntilItPolls();
        talk(1, 2, 1, Dialogue.LONGEST_LOOK_NANOS + 1);
        for (int i = 0; i < 20; i++) {
            talk(50, 2, 1, 1000);
            talk(1, 2, 1, Dialogue.PROMPT_NANOS + 1);
        }
        assertThat(packetsUntilItPolls()).isEqualTo(24);
    }

    @Test
    void pollingEndsAlsoWhereTheClockStandsStill() {
        assertThat(packetsUntilItPolls()).isEqualTo(Dialogue.PROOF);
        for (int i = 0; i < Dialogue.MOST_LOOKS; i++) {
            dialogue.heardNothing(now);
        }
        assertThat(dialogue.isOn()).isFalse();
    }
}
