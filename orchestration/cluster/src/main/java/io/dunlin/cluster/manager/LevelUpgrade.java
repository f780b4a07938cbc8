package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.common.threads.Loop;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;

/**
 * Completes a rolling upgrade. While this manager is the leader, it raises the state format level of the swarm
 * as soon as {@linkplain ClusterState#levelToRaise all nodes support the new level}. Thread-safe.
 */
final class LevelUpgrade implements Closeable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final String self;
    private final ClusterStore store;
    private final RoundTimer timer;
    private final Loop loop;
    private volatile String problem = "";

    /** Whether the last round found nothing to do. Confined to this object's thread. */
    private boolean hasConverged;

    LevelUpgrade(String self, ClusterStore store, Host host) {
        this.self = self;
        this.store = store;
        this.timer = new RoundTimer(host);
        store.stateListeners().addObserver(timer::wake);
        this.loop = host.supervisor().loop("dunlin-level-upgrade", Loop.OnFailure.RESTART, () -> {
            timer.await(POLL_INTERVAL, hasConverged);
            return !step();
        });
        loop.start();
    }

    /** Returns whether the swarm has reached the newest level. */
    private boolean step() {
        hasConverged = false;
        try {
            if (store.leader().filter(self::equals).isPresent()) {
                // A rejection means that a node of an earlier version has just joined, so the upgrade is not due.
                var _ = store.raiseLevel(1);
            }
            boolean isDone = store.read(state -> state.level() >= ClusterState.ENCRYPTED_LEVEL);
            hasConverged = store.read(state -> state.levelToRaise(1).isEmpty());
            problem = "";
            return isDone;
        } catch (IOException _) {
            return false; // The manager is stopped or has no quorum, and reports that itself.
        } catch (RuntimeException e) {
            problem = "this manager cannot raise the swarm's format level because of an internal error: " + e;
            return false;
        }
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
