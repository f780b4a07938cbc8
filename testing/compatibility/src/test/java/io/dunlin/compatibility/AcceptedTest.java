package io.dunlin.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptedTest {
    private static List<String> left(String line, String... changes) {
        return Accepted.of(List.of("# a comment", "", line)).without("api", List.of(changes));
    }

    @Test
    void removesAnAcceptedChange() {
        assertThat(left("api gone: a.A m(): void # it never worked", "gone: a.A m(): void", "gone: a.B"))
                .containsExactly("api gone: a.B");
    }

    @Test
    void requiresAnExactMatch() {
        assertThat(left("api gone: a.A # moved", "gone: a.A m(): void")).hasSize(2);
        assertThat(left("api gone: a.A # moved")).hasSize(1);
    }

    @Test
    void requiresAReason() {
        assertThat(left("api gone: a.A", "gone: a.A")).hasSize(2);
        assertThat(left("api gone: a.A # ", "gone: a.A")).hasSize(2);
    }

    @Test
    void ignoresLinesAboutOtherChecks() {
        assertThat(left("typed gone: a.A # moved")).isEmpty();
    }
}
