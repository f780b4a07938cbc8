package io.dunlin.runners.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.runners.containers.engine.Container;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FinishedRunsTest {
    private static Container retired(String task, int run, long created) {
        return new Container(task + run, "web.1." + task + "-run" + run, task, run, created, "exited");
    }

    @Test
    void aTaskKeepsItsLastRuns() {
        List<Container> runs = IntStream.range(0, FinishedRuns.MAX_PER_TASK + 2)
                .mapToObj(run -> retired("a", run, 1))
                .toList();

        assertThat(FinishedRuns.surplus(runs)).containsExactlyInAnyOrderElementsOf(runs.subList(0, 2));
    }

    @Test
    void aNodeDropsItsOldestRunsButNoneThatItHasYetToAdopt() {
        var all = new ArrayList<>(List.of(new Container("x", "dry-run1.1.run123", "x", 0, 0, "exited")));
        IntStream.rangeClosed(0, FinishedRuns.MAX_PER_NODE).forEach(i -> all.add(retired("t" + i, 0, 1 + i)));

        assertThat(FinishedRuns.surplus(all)).containsExactly(retired("t0", 0, 1));
    }
}
