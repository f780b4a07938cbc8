package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SuspicionsTest {
    private final SteppedClock clock = new SteppedClock();
    private final Set<String> postponed = new HashSet<>();
    private final List<String> expired = new ArrayList<>();
    private final Suspicions suspicions = new Suspicions(
            clock, Profile.lan(), new PauseDetector(clock, Profile.lan(), true), postponed::contains, expired::add);

    @BeforeEach
    void suspectOneOfFourMembers() {
        suspicions.start("b", "a", 4);
    }

    private void assertExpiresOnceAfter(long millis) {
        clock.pass(millis - 1);
        assertThat(expired).isEmpty();
        clock.pass(1);
        assertThat(expired).containsExactly("b");
        clock.pass(60_000);
        assertThat(expired).containsExactly("b");
    }

    @Test
    void anUnconfirmedSuspicionLastsTwentyFourSeconds() {
        assertThat(suspicions.confirm("b", "a")).isFalse();
        assertExpiresOnceAfter(24_000);
    }

    @Test
    void twoConfirmationsShortenItToFourSeconds() {
        assertThat(suspicions.confirm("b", "c")).isTrue();
        assertThat(suspicions.confirm("b", "d")).isTrue();
        assertExpiresOnceAfter(4_000);
    }

    @Test
    void aVerdictOfAnotherMemberShortensItToTwoSeconds() {
        assertThat(suspicions.hasten("b")).isTrue();
        assertThat(suspicions.hasten("b")).isFalse();
        assertExpiresOnceAfter(2_000);
    }

    @Test
    void aMemberCouldHaveRefutedAfterTwoSeconds() {
        clock.pass(1_999);
        assertThat(suspicions.couldHaveRefuted("b")).isFalse();
        clock.pass(1);
        assertThat(suspicions.couldHaveRefuted("b")).isTrue();
    }

    @Test
    void aCancelledSuspicionNeverExpires() {
        suspicions.cancel("b");
        assertThat(suspicions.confirm("b", "c")).isFalse();
        assertThat(suspicions.hasten("b")).isFalse();

        clock.pass(60_000);
        assertThat(expired).isEmpty();
    }

    @Test
    void aLocalPauseLeavesOneProbeIntervalToReadTheRefutation() {
        clock.pause(60_000);
        assertExpiresOnceAfter(1_000);
    }

    @Test
    void aPostponedSuspicionIsCheckedAgainInEachProbeInterval() {
        postponed.add("b");
        clock.pass(60_000);
        postponed.clear();
        assertExpiresOnceAfter(1_000);
    }
}
