package io.dunlin.node;

import io.dunlin.node.managers.SharedProblems;
import io.dunlin.node.managers.SwarmSummary;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A node's health report, which lists its current problems. The {@code status} command, the web page, the metrics and
 * {@code node ls} all use this report. Thread-safe.
 *
 * <p>Nothing is cached: each call queries every source, so a problem disappears as soon as its cause does.
 *
 * @see OverlayNode#health()
 */
public final class NodeHealth {
    private final List<Supplier<List<Problem>>> sources = new CopyOnWriteArrayList<>();

    private volatile Supplier<Optional<Problem>> blockage = Optional::empty;

    private volatile Supplier<Optional<SwarmSummary>> swarm = Optional::empty;

    NodeHealth() {}

    /** Sets the check for a problem that keeps the sources from answering, and is therefore the only one reported. */
    void preempt(Supplier<Optional<Problem>> check) {
        blockage = check;
    }

    /**
     * Returns the current problems, at most one for each kind and subject. The list is empty if the node is healthy.
     * If a {@link ServiceWatcher} is blocking the node, this method waits for a second, and then reports only that.
     */
    public List<Problem> problems() {
        return collect(source -> source);
    }

    /**
     * Like {@link #problems}, without those that a manager can see by itself.
     *
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag")
    public List<Problem> ownProblems() {
        return collect(source -> source instanceof SharedProblems shared ? shared::own : source);
    }

    /**
     * Returns the state of the swarm if this node is a manager. Applications cannot call this method.
     *
     * @hidden
     */
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public Optional<SwarmSummary> swarm() {
        return swarm.get();
    }

    /**
     * Sets the source of {@link #swarm()}. Applications cannot call this method.
     *
     * @hidden
     */
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public void summarizeWith(Supplier<Optional<SwarmSummary>> source) {
        swarm = source;
    }

    private List<Problem> collect(UnaryOperator<Supplier<List<Problem>>> part) {
        Optional<Problem> blocked = blockage.get();
        if (blocked.isPresent()) {
            return List.of(blocked.get());
        }
        var problems = new ArrayList<Problem>();
        var seen = new HashSet<List<String>>();
        // If several sources report the same problem, prefer the source added last: it belongs to a higher layer and
        // has more detail.
        for (Supplier<List<Problem>> source : List.copyOf(sources).reversed()) {
            for (Problem problem : query(part.apply(source))) {
                if (seen.add(List.of(problem.kind(), problem.subject()))) {
                    problems.add(problem);
                }
            }
        }
        return List.copyOf(problems);
    }

    /**
     * Registers a health check that contributes problems to the report. It stays registered for the lifetime of the
     * node.
     *
     * @param source called for each report, on the requesting thread. If it throws, the exception is reported as a
     *     problem
     */
    public void include(Supplier<List<Problem>> source) {
        sources.add(Objects.requireNonNull(source, "source"));
    }

    private static List<Problem> query(Supplier<List<Problem>> source) {
        try {
            return List.copyOf(source.get());
        } catch (RuntimeException e) {
            return List.of(new Problem(Problem.ERROR, "health report", "a check failed: " + e));
        }
    }
}
