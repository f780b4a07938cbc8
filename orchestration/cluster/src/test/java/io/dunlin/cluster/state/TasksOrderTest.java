package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TasksOrderTest {
    @Test
    void aSearchVisitsAllTasksOfTheNodeWhereverItStarts() {
        var tasks = new Tasks();
        List.of("a1", "b1", "c1").forEach(id -> tasks.put(TaskEntry.of(id, "s", 1, "w1", "{}")));
        tasks.put(TaskEntry.of("b2", "s", 1, "w2", "{}"));

        assertThat(tasks.startingAt("w1", "b").map(TaskEntry::id)).containsExactly("b1", "c1", "a1");
        assertThat(tasks.startingAt("w1", "z").map(TaskEntry::id)).containsExactly("a1", "b1", "c1");
        assertThat(tasks.startingAt("w3", "")).isEmpty();
    }
}
