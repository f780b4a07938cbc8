package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.background.RestartingLoop;
import io.dunlin.vxlan.threads.BlockingThreads;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Logs when a node loses contact with the swarm's managers, and when contact is restored. Running workloads are not
 * affected by the outage.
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

    private final Thread thread;

    ManagerContactMonitor(Membership membership, Host host, Consumer<String> log) {
        this.thread = BlockingThreads.builder().name("dunlin-contact-monitor").start(RestartingLoop.of(() -> {
            try {
                int failedPolls = 0;
                boolean isOwnManager = false;
                while (true) {
                    String error = membership.problem();
                    if (!error.isEmpty() && failedPolls++ == TOLERATED_POLLS) {
                        isOwnManager = error.equals(membership.managerProblem());
                        boolean isOver = membership.isTemporary() && membership.isRemoved();
                        LOG.warn(
                                log,
                                (isOwnManager || isOver ? "" : "this node keeps running without its swarm's managers: ")
                                        + error);
                    } else if (error.isEmpty()) {
                        if (failedPolls > TOLERATED_POLLS) {
                            LOG.info(
                                    log,
                                    isOwnManager
                                            ? "this node's manager has recovered"
                                            : "contact with the swarm's managers is restored");
                        }
                        failedPolls = 0;
                    }
                    host.pause().sleep(failedPolls == 0 ? HEALTHY_POLL_INTERVAL : POLL_INTERVAL);
                }
            } catch (InterruptedException e) {
                // The node is shutting down.
            }
        }));
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
