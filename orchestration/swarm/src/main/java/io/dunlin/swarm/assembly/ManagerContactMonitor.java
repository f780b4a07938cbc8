package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Logs when a node loses contact with the swarm's managers or cannot write its files, and when that is over. Running workloads
 * are not affected.
 */
final class ManagerContactMonitor implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(ManagerContactMonitor.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The polling interval while there is no problem. It delays only the log line, not the node's status. */
    private static final Duration HEALTHY_POLL_INTERVAL = Duration.ofSeconds(5);

    /**
     * The number of failed polls to tolerate before logging. This allows enough time for a manager restart or a leader
     * election.
     */
    private static final int TOLERATED_POLLS = 5;

    private final Membership membership;
    private final Consumer<String> log;
    private final Loop loop;

    // The following fields are confined to the loop's thread.
    private int failedPolls;
    private boolean isOwnManager;
    private boolean hasStorageFailed;

    ManagerContactMonitor(Membership membership, Host host, Consumer<String> log) {
        this.membership = membership;
        this.log = log;
        this.loop = host.supervisor()
                .loop(
                        "dunlin-contact-monitor",
                        Loop.OnFailure.RESTART,
                        new Rounds(
                                this::poll,
                                () -> host.pause(failedPolls == 0 ? HEALTHY_POLL_INTERVAL : POLL_INTERVAL)));
        loop.start();
    }

    private void poll() {
        checkStorage();
        checkContact();
    }

    private void checkStorage() {
        String error = membership.storageProblem();
        if (error.isEmpty() && hasStorageFailed) {
            LOG.info(log, "this node can write its files again");
        } else if (!error.isEmpty() && !hasStorageFailed) {
            LOG.warn(log, "this node gets no new tasks: " + error);
        }
        hasStorageFailed = !error.isEmpty();
    }

    private void checkContact() {
        String error = membership.problem();
        if (error.isEmpty()) {
            boolean wasLogged = failedPolls > TOLERATED_POLLS;
            failedPolls = 0;
            if (wasLogged) {
                LOG.info(
                        log,
                        isOwnManager
                                ? "this node's manager has recovered"
                                : "contact with the swarm's managers is restored");
            }
        } else if (failedPolls++ == TOLERATED_POLLS) {
            isOwnManager = error.equals(membership.managerProblem());
            boolean isOver = membership.isTemporary() && membership.isRemoved();
            LOG.warn(
                    log,
                    (isOwnManager || isOver ? "" : "this node keeps running without its swarm's managers: ") + error);
        }
    }

    @Override
    public void close() {
        loop.stop();
    }
}
