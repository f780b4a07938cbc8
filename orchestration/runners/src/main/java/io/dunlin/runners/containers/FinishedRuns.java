package io.dunlin.runners.containers;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.runners.containers.engine.Container;
import io.dunlin.runners.containers.engine.ContainerState;
import io.dunlin.runners.containers.engine.TaskEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Retires the containers of finished runs, and limits how many of them are kept for their logs. Thread-safe. */
final class FinishedRuns {
    private static final PrintableLog LOG = PrintableLog.of(FinishedRuns.class);

    static final int MAX_PER_TASK = 5;
    static final int MAX_PER_NODE = 100;

    private final TaskEngine engine;
    private final Consumer<String> log;

    /** The containers that were stopped while the engine was unreachable, keyed by ID. */
    private final Map<String, Container> postponed = new ConcurrentHashMap<>();

    /** The IDs of the containers whose failed removal has been logged. */
    private final Set<String> stuck = ConcurrentHashMap.newKeySet();

    FinishedRuns(TaskEngine engine, Consumer<String> log) {
        this.engine = engine;
        this.log = log;
    }

    /** Returns whether the node has finished with a container. */
    boolean contains(Container container) {
        return container.isRetired() || postponed.containsKey(container.id());
    }

    /** Stops and retires a container, and removes the oldest retired ones beyond the limits. */
    void retire(Container container, Duration grace) throws IOException {
        engine.stop(container, grace);
        synchronized (this) { // Two threads must not rename or remove the same container.
            engine.retire(container);
            postponed.remove(container.id());
            try {
                List<Container> all = engine.all();
                stuck.retainAll(all.stream().map(Container::id).toList());
                surplus(all).forEach(this::remove);
            } catch (IOException e) {
                LOG.warn(log, "cannot list the finished containers: " + e.getMessage());
            }
        }
    }

    /** Removes a retired container. It blocks nothing if it stays, so a failure is only logged, once. */
    void remove(Container container) {
        try {
            engine.remove(container);
            stuck.remove(container.id());
        } catch (IOException e) {
            if (stuck.add(container.id())) {
                LOG.warn(log, "cannot remove the finished container " + container.name() + ": " + e.getMessage());
            }
        }
    }

    /** Kills and retires a container that has been started, and removes any other. */
    void discard(Container container) throws IOException {
        if (engine.inspect(container).filter(ContainerState::hasStarted).isPresent()) {
            retire(container, Duration.ZERO);
        } else {
            engine.remove(container);
        }
    }

    /** Records a container that has exited, and that can be retired only once the engine is back. */
    void postpone(Container container) {
        postponed.put(container.id(), container);
    }

    void retirePostponed() throws IOException {
        for (Container container : postponed.values()) {
            retire(container, Duration.ZERO);
        }
    }

    /** Returns the retired containers that exceed the limits. */
    static List<Container> surplus(List<Container> all) {
        List<Container> newestFirst = all.stream()
                .filter(Container::isRetired)
                .sorted(Comparator.comparingLong(Container::created)
                        .thenComparingInt(Container::run)
                        .reversed())
                .toList();
        var surplus = new ArrayList<Container>();
        var seen = new HashMap<String, Integer>();
        int kept = 0;
        for (Container container : newestFirst) {
            if (seen.merge(container.task(), 1, Integer::sum) <= MAX_PER_TASK && kept < MAX_PER_NODE) {
                kept++;
            } else {
                surplus.add(container);
            }
        }
        return surplus;
    }
}
