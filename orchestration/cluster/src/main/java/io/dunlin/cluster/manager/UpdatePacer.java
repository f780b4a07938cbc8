package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * Combines the changes of a large swarm into rounds, in each of which a node gets at most one update. A change to a
 * quiet swarm goes out at once. After each round there is a pause, which grows with the number of changes in the round
 * and with the number of nodes or tasks. Not thread-safe: confined to the manager's thread.
 */
final class UpdatePacer {
    /** The number of tasks above which a swarm is paced even if it has few nodes. */
    private static final int MANY_TASKS = 1000;

    /** A node stores and reconciles all its tasks for each update, so this many tasks cost as much as another node. */
    private static final int TASKS_PER_NODE = 25;

    private static final Duration PAUSE_PER_CHANGE_AND_NODE = Duration.ofNanos(250_000);
    private static final int MAX_COUNTED_CHANGES = 40;
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    private final BiConsumer<Duration, Runnable> timer;
    private boolean isPausing;
    private int changes;
    private int weight;
    private Runnable round = () -> {};

    /** @param timer runs a task on the manager's thread after a delay */
    UpdatePacer(BiConsumer<Duration, Runnable> timer) {
        this.timer = timer;
    }

    /** Runs a round for a change, now or when the current pause ends. A later round replaces one that is waiting. */
    void changed(ClusterState state, Runnable nextRound) {
        int nodes = state.nodes().size();
        weight = Math.max(nodes, state.tasks().size() / TASKS_PER_NODE);
        round = nextRound;
        changes++;
        if (nodes <= Roster.LARGE_SWARM && state.tasks().size() <= MANY_TASKS) {
            changes = 0;
            nextRound.run();
        } else if (!isPausing) {
            runRound();
        }
    }

    /** Returns whether a round is waiting for the end of a pause. */
    boolean isRoundPending() {
        return changes > 0;
    }

    private void runRound() {
        isPausing = changes > 0;
        if (isPausing) {
            Duration pause =
                    PAUSE_PER_CHANGE_AND_NODE.multipliedBy((long) Math.min(changes, MAX_COUNTED_CHANGES) * weight);
            changes = 0;
            timer.accept(pause.compareTo(MAX_PAUSE) < 0 ? pause : MAX_PAUSE, this::runRound);
            round.run();
        }
    }
}
