package io.dunlin.daemon.api.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogTimesTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-03-01T12:00:00Z"), ZoneOffset.ofHours(2));

    @ParameterizedTest
    @CsvSource(textBlock = """
            1h30m, 2026-03-01T10:30:00.000000000Z
            0, 1970-01-01T00:00:00.000000000Z
            1772366400.25, 2026-03-01T12:00:00.250000000Z
            2026-03-01, 2026-02-28T22:00:00.000000000Z
            2026-03-01Z, 2026-03-01T00:00:00.000000000Z
            2026-03-01T09:15, 2026-03-01T07:15:00.000000000Z
            2026-03-01T09:15:30-01:00, 2026-03-01T10:15:30.000000000Z
            2026-03-01T09:15:30.123456789Z, 2026-03-01T09:15:30.123456789Z
            """)
    void theFormsOfDockerAreAccepted(String text, String expected) {
        assertThat(LogTimes.format(LogTimes.parse(text, CLOCK))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-5m", "yesterday", "2026-02-30", "2026-03-01T25:00", "2026-03-01T09:15+99:00", "1e9"})
    void anInvalidTimeIsNamedInTheError(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LogTimes.parse(text, CLOCK))
                .withMessageStartingWith("\"" + text + "\": expected a duration");
    }
}
