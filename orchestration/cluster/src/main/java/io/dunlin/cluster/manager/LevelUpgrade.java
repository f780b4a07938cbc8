package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.common.threads.Loop;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Raises the swarm's state format level through Raft, as soon as {@linkplain ClusterState#levelToRaise its nodes
 * allow}. Every manager does so, because the leader may be the last to be upgraded. Below
 * {@link ClusterState#MIN_LEVEL}, users' changes are refused here, and the scheduler pauses. Thread-safe.
 */
final class LevelUpgrade implements Closeable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final ClusterStore store;
    private final RoundTimer timer;
    private final Loop loop;
    private volatile String problem = "";

    /** Whether the last round found nothing to do. Confined to this object's thread. */
    private boolean hasConverged;

    LevelUpgrade(ClusterStore store, Host host) {
        this.store = store;
        this.timer = new RoundTimer(host);
        store.stateListeners().addObserver(timer::wake);
        this.loop = host.supervisor().loop("dunlin-level-upgrade", Loop.OnFailure.RESTART, () -> {
            timer.await(POLL_INTERVAL, hasConverged);
            return !step();
        });
        loop.start();
    }

    /** Raises the level if a command needs that, and returns the command's rejection if the swarm cannot be raised. */
    static Optional<Outcome> prepare(ClusterStore store, Command command) throws IOException {
        int needed = Math.max(command.minLevel(), command.isUserChange() ? ClusterState.MIN_LEVEL : 1);
        boolean suffices = needed == 1 || store.read(ClusterState::level) >= needed;
        if (suffices || !(store.raiseLevel() instanceof Outcome.Rejected(var reason, var message))) {
            return Optional.empty();
        }
        return Optional.of(Outcome.rejected(
                reason,
                needed > ClusterState.MIN_LEVEL
                        ? message
                        : "this swarm accepts no changes yet, because " + message + ". If a manager is gone for good,"
                                + " run \"overlay-node node demote NAME\" (upgrade step \"Demote lost managers\")"));
    }

    /** Returns whether the swarm has reached the newest level. */
    private boolean step() {
        hasConverged = false;
        try {
            if (store.leader().isPresent()) {
                store.catchUp(); // While the log is replayed, the replica passes through levels that are long past.
                if (store.read(LevelUpgrade::isDue)) {
                    var _ = store.raiseLevel(); // A rejection means that the nodes have just changed.
                }
            }
            boolean isDone = store.read(state -> state.level() >= ClusterState.NEWEST_LEVEL);
            hasConverged = !store.read(LevelUpgrade::isDue);
            problem = "";
            return isDone;
        } catch (IOException _) {
            return false; // The manager is stopped or has no quorum, and reports that itself.
        } catch (RuntimeException e) {
            problem = "this manager cannot raise the swarm's format level because of an internal error: " + e;
            return false;
        }
    }

    private static boolean isDue(ClusterState state) {
        return state.levelToRaise().isPresent() && state.outdatedManagers().isEmpty();
    }

    /** Returns the error that prevents the upgrade, or an empty string if there is none. */
    String problem() {
        return problem;
    }

    @Override
    public void close() {
        loop.stop();
        timer.close();
    }
}
