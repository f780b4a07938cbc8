package io.dunlin.overlay.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.overlay.join.SyncRules.Verdict;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            confirmed peers |  0 | DONE
            peers networks  |  2 | WAIT
            peers networks  |  3 | DONE
            peers           | 14 | WAIT
            peers           | 15 | CONTINUE_WITHOUT
            seed            | 15 | CONTINUE_WITHOUT
            guest           | 20 | CONTINUE_WITHOUT
            nothing         | 99 | WAIT
            """)
    void theWaitForTheStateEnds(String facts, int seconds, Verdict expected) {
        var state = new SyncRules.State(
                facts.contains("confirmed"),
                facts.contains("peers"),
                facts.contains("networks"),
                facts.contains("seed"),
                facts.contains("guest"));
        assertThat(state.after(Duration.ofSeconds(seconds))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # epoch | alive | agreed | confirmed | deferred | seconds | overdue
            true    | ''    | ''     | ''        | ''       |  0      | false | DONE
            false   | ''    | ''     | ''        | ''       |  0      | false | WAIT
            true    | ab    | ab     | ab        | ''       |  0      | false | DONE
            true    | ab    | a      | a         | ''       |  0      | false | WAIT
            true    | ab    | a      | a         | ''       |  1      | false | DONE
            true    | ab    | a      | ab        | b        |  0      | false | DONE
            true    | ab    | ''     | ab        | ab       |  5      | false | WAIT
            true    | ab    | a      | ab        | ''       | 14      | false | WAIT
            true    | ab    | a      | ab        | ''       | 15      | false | CONTINUE_WITHOUT
            false   | a     | ''     | ''        | ''       | 15      | false | CONTINUE_WITHOUT
            false   | a     | ''     | a         | ''       |  2      | true  | WAIT
            false   | a     | ''     | a         | ''       |  3      | true  | CONTINUE_WITHOUT
            """)
    void theWaitForKeysEnds(
            boolean hasEpoch,
            String alive,
            String agreed,
            String confirmed,
            String deferred,
            int seconds,
            boolean isOverdue,
            Verdict expected) {
        var keys = new SyncRules.Keys(hasEpoch, peers(alive), peers(agreed), peers(confirmed), peers(deferred));
        assertThat(keys.after(Duration.ofSeconds(seconds), isOverdue)).isEqualTo(expected);
    }

    private static Set<String> peers(String letters) {
        return letters.chars().mapToObj(Character::toString).collect(Collectors.toSet());
    }
}
