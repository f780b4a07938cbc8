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
        "., UNREADY, UNREADY",
        "n, UNREADY, UNREADY",
        "ny, ALL, ALL",
        "ynnynn, ALL, ALL",
        "ynnn, UNREADY, UNREADY",
        "ynnny, ALL, ALL",
        "y_y_, ALL, ALL",
        "y_., ALL, UNRESPONSIVE",
        "y___, ALL, UNRESPONSIVE",
        "y__y, ALL, ALL",
        "ynnn__, UNREADY, UNREADY"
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
