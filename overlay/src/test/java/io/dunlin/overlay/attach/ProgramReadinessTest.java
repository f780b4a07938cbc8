package io.dunlin.overlay.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.overlay.ready.CheckResults;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramReadinessTest {
    /** In a history, {@code y} and {@code n} are answers, {@code .} is a silent round, and {@code _} is 29 of them. */
    @ParameterizedTest
    @CsvSource({
        "., NONE, NONE",
        "n, NONE, NONE",
        "ny, ALL, ALL",
        "ynnynn, ALL, ALL",
        "ynnn, NONE, NONE",
        "ynnny, ALL, ALL",
        "y_y_, ALL, ALL",
        "y_., ALL, LAST_RESORT",
        "y___, ALL, LAST_RESORT",
        "y__y, ALL, ALL",
        "ynnn__, NONE, NONE"
    })
    void onlyAnAnswerExcludesABackend(String history, BackendAdmission alone, BackendAdmission withPeer) {
        CheckResults results = CheckResults.NONE;
        String events = history.replace("_", ".".repeat(CheckResults.MAX_SILENT_ROUNDS - 1));
        for (int i = 0; i < events.length(); i++) {
            results = switch (events.charAt(i)) {
                case 'y' -> results.afterAnswer(Optional.empty(), 3);
                case 'n' -> results.afterAnswer(Optional.of("no"), 3);
                default -> results.afterSilence("timeout");
            };
        }
        assertThat(ProgramReadiness.admission(results, () -> false)).isEqualTo(alone);
        assertThat(ProgramReadiness.admission(results, () -> true)).isEqualTo(withPeer);
        assertThat(results.fault().isPresent()).isEqualTo(results.isUnresponsive());
    }
}
