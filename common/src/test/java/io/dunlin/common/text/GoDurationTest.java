package io.dunlin.common.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoDurationTest {
    @ParameterizedTest
    @CsvSource({
        "0, PT0S",
        "-0, PT0S",
        "500ms, PT0.5S",
        ".5s, PT0.5S",
        "5.s, PT5S",
        "1.5h, PT90M",
        "' 1H30M ', PT90M",
        "+5s, PT5S",
        "-1m30s, PT-90S",
        "1us2µs3μs4ns, PT0.000006004S",
        "30s1m, PT90S",
        "10000h, PT10000H"
    })
    void readsGosSyntax(String text, Duration expected) {
        assertThat(GoDuration.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-", "3", "s", ".s", "1d", "1m30", "1h-5m", "1 s", "1,5s", "1e3s", "PT1S", "--1s"})
    void refusesAnyOther(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GoDuration.parse(text))
                .withMessageStartingWith("\"" + text + "\" is not a duration");
    }

    @ParameterizedTest
    @ValueSource(strings = {"9223372036854775808s", "-9223372036854775808.5s", "99999999999999999999h"})
    void refusesAnOverflow(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GoDuration.parse(text))
                .withMessageStartingWith(text + " is too long");
    }

    @Test
    void aRangeIncludesZeroAndItsMaximum() {
        Duration max = Duration.ofMinutes(90);
        assertThat(GoDuration.parse("0s", max)).isZero();
        assertThat(GoDuration.parse("1.5h", max)).isEqualTo(max);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GoDuration.parse("90m1ns", max))
                .withMessage("90m1ns is too long: the maximum is 1h30m");
        assertThatIllegalArgumentException().isThrownBy(() -> GoDuration.parse("-1ns", max));
    }

    @Property
    void readsWhatItWrites(@ForAll @LongRange(min = -Long.MAX_VALUE) long nanos) {
        assertThat(GoDuration.parse(GoDuration.format(Duration.ofNanos(nanos)))).hasNanos(nanos);
    }
}
