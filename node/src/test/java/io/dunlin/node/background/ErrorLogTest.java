package io.dunlin.node.background;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ErrorLogTest {
    private long now;
    private final ErrorLog errors = new ErrorLog("test", () -> now);

    @Test
    void aFailureIsCurrentWhileItRepeats() {
        errors.record("disk", new IOException("full"));
        assertThat(errors.current()).isEmpty();
        errors.record("disk", new IOException("full"));
        now += Duration.ofSeconds(59).toNanos();
        assertThat(errors.current()).containsExactlyEntriesOf(Map.of("disk", "full (2 times)"));
        now += Duration.ofSeconds(1).toNanos();
        assertThat(errors.current()).isEmpty();
    }

    @Test
    void aSuccessEndsTheProblemOfItsSubjectAndKeepsTheCount() {
        for (int i = 0; i < 2; i++) {
            errors.record("disk", new IOException("full"));
            errors.record("port", new IOException("taken"));
        }
        errors.recordSuccess("disk");
        assertThat(errors.current()).containsOnlyKeys("port");
        assertThat(errors.snapshot()).containsEntry("disk: java.io.IOException: full", 2L);
    }

    @Test
    void aConditionIsCurrentUntilItIsCleared() {
        errors.raise("disk", "full");
        now += Duration.ofDays(1).toNanos();
        assertThat(errors.current()).containsExactlyEntriesOf(Map.of("disk", "full"));
        errors.clear("disk");
        assertThat(errors.current()).isEmpty();
    }

    @Test
    void keepsARepeatedFailureOnceWithItsCount() {
        errors.record("disk", new IOException("full"));
        errors.record("disk", new IOException("full"));
        assertThat(errors.snapshot()).containsExactlyEntriesOf(Map.of("disk: java.io.IOException: full", 2L));
    }

    @Test
    void pastFailuresMakeRoomForNewOnes() {
        for (int i = 0; i < 100; i++) {
            errors.record("endpoint " + i, new IOException("deleted"));
        }
        assertThat(errors.snapshot()).hasSize(65).containsEntry("further errors", 36L);

        now += Duration.ofMinutes(1).toNanos();
        errors.record("disk", new IOException("full"));

        assertThat(errors.snapshot())
                .hasSize(65)
                .containsEntry("disk: java.io.IOException: full", 1L)
                .containsEntry("further errors", 37L);
    }

    /** Recording an OutOfMemoryError may itself run out of memory while building the message. */
    @Test
    void countsErrorsThatCannotBeFormattedForLackOfMemory() {
        errors.record("worker", new OutOfMemoryError("Java heap space") {
            @Override
            public String getMessage() {
                throw new OutOfMemoryError("Java heap space");
            }
        });
        assertThat(errors.snapshot()).containsExactlyEntriesOf(Map.of("further errors", 1L));
    }
}
