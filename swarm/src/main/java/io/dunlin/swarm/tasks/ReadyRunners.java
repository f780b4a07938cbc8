package io.dunlin.swarm.tasks;

import io.dunlin.swarm.TaskRunner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Tracks which of a node's task runners can start tasks. Once a runner has become ready it stays ready, so that a
 * container engine restart does not cause its containers to be rescheduled. Thread-safe.
 */
final class ReadyRunners {
    private final List<TaskRunner> waiting;
    private final List<TaskRunner> ready = new CopyOnWriteArrayList<>();
    private final Set<String> logged = new HashSet<>();
    private final Consumer<String> log;

    ReadyRunners(List<TaskRunner> runners, Consumer<String> log) {
        this.waiting = new ArrayList<>(runners);
        this.log = log;
    }

    List<TaskRunner> all() {
        return List.copyOf(ready);
    }

    /** Polls the runners that are not ready yet, and returns those that have become ready. */
    synchronized List<TaskRunner> poll() {
        var found = new ArrayList<TaskRunner>();
        for (TaskRunner runner : waiting) {
            Optional<String> waitReason = runner.waitsFor();
            if (waitReason.isEmpty()) {
                found.add(runner);
            } else if (logged.add(runner.kind())) {
                log.accept("this node cannot run tasks of kind " + runner.kind() + " yet: " + waitReason.get());
            }
        }
        waiting.removeAll(found);
        ready.addAll(found);
        return found;
    }
}
