package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.Command;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Makes a manager's next read linearizable. A manager that is partitioned or has just restarted may not know of a
 * demotion or a rotation yet, and must not hand out keys based on stale state.
 *
 * @param self the ID of this manager's node
 */
record ReadBarrier(String self, ClusterStore store, Host host) {
    /**
     * Commits a no-op, and waits until this manager has applied it.
     *
     * @throws IOException if there is no quorum
     */
    void await() throws IOException {
        // Request sequence numbers are timestamps in microseconds.
        long number = TimeUnit.MILLISECONDS.toMicros(host.clock().millis());
        var _ = store.change(new Command.Detach("", self, ""));
        var _ = store.find(state -> Optional.of(number).filter(_ -> state.hasApplied(self, number)));
    }
}
