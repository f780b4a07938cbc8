package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointLabelsTest {
    private static final EndpointOptions NONE = EndpointOptions.DEFAULT;

    @Test
    void labelsSurviveTheOtherSettersAndTakePartInEquality() {
        EndpointOptions labeled = NONE.label("team", "dev").label("team", "ops").label("example.com/a_b-c", "");
        EndpointOptions all = labeled.gateway()
                .gatewayUnlessRouted()
                .looseDevice("d")
                .reservation("r")
                .interceptAllDns()
                .isolated();

        assertThat(all.labels()).isEqualTo(Map.of("team", "ops", "example.com/a_b-c", ""));
        assertThat(labeled)
                .isNotEqualTo(NONE)
                .isEqualTo(NONE.labels(all.labels()))
                .hasSameHashCodeAs(NONE.labels(all.labels()));
        assertThat(labeled).hasToString("no gateway, labels {example.com/a_b-c=, team=ops}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a=b", "a b", "a,b", "-a", "ä", "a\n"})
    void anInvalidKeyIsRejected(String key) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NONE.label(key, "v"))
                .withMessageContaining("invalid label key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\nb", "\u001b[2J", "\u0085", "\ud800"})
    void anUnprintableValueIsRejected(String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NONE.label("k", value))
                .withMessageContaining("not printable");
    }

    @Test
    void theLimitsAreExactAndCountBytes() {
        EndpointOptions sixteen =
                NONE.labels(IntStream.range(0, 16).boxed().collect(Collectors.toMap(i -> "k" + i, _ -> "😀")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> sixteen.label("more", ""))
                .withMessageContaining("17 labels");

        EndpointOptions full = NONE.label("a", "x".repeat(255)).label("b", "x".repeat(255));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> full.label("c", ""))
                .withMessageContaining("513 bytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NONE.label("a", "ä".repeat(128)))
                .withMessageContaining("256 bytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NONE.label("k".repeat(128), "").label("k".repeat(129), ""));
    }
}
