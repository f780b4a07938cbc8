package io.dunlin.swarm.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Problem;
import io.dunlin.swarm.tasks.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ProblemReporterTest {
    private static final Problem FULL = new Problem(Problem.ERROR, "state directory", "full");

    private final VirtualTime time = new VirtualTime();
    private final List<List<Problem>> announced = new ArrayList<>();
    private List<Problem> current = List.of();
    private final ProblemReporter reporter = new ProblemReporter(time.host(), () -> current, announced::add);

    private void run(long seconds, IntFunction<List<Problem>> problems) {
        for (int i = 0; i < seconds; i++) {
            current = problems.apply(i);
            reporter.check();
            time.advance(Duration.ofSeconds(1));
        }
    }

    @Test
    void aHealthyNodeAndBriefProblemsSendNothing() {
        run(600, second -> second % 10 < ProblemReporter.MIN_AGE.toSeconds() ? List.of(FULL) : List.of());
        assertThat(announced).isEmpty();
    }

    @Test
    void aLastingProblemIsSentOnceAndWithdrawnAtOnce() {
        run(600, _ -> List.of(FULL));
        run(1, _ -> List.of());
        assertThat(announced).containsExactly(List.of(FULL), List.of());
    }

    @Test
    void aDetailThatKeepsChangingIsSentRarely() {
        run(
                10 * ProblemReporter.DETAIL_INTERVAL.toSeconds(),
                second -> List.of(new Problem(Problem.LIMIT, "flows", second + " refused")));
        assertThat(announced).hasSize(10);
    }
}
