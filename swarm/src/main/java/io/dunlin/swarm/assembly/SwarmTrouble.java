package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Logs when a node loses contact with the swarm's managers, and when contact is restored. Running workloads are not
 * affected in between.
 */
final class SwarmTrouble implements AutoCloseable {
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** The number of failed polls to tolerate before logging, enough for a manager restart or a leader election. */
    private static final int LOOKS = 5;

    private final Thread thread;

    SwarmTrouble(Membership membership, Host host, Consumer<String> lines) {
        this.thread = Thread.ofVirtual().name("swarm-trouble").start(() -> {
            try {
                int looks = 0;
                boolean isOwnManager = false;
                while (true) {
                    String trouble = membership.trouble();
                    if (!trouble.isEmpty() && looks++ == LOOKS) {
                        isOwnManager = trouble.equals(membership.managerTrouble());
                        lines.accept((isOwnManager ? "" : "this node keeps running without its swarm's managers: ")
                                + trouble
                                + (membership.isRemoved()
                                        ? ". Run \"overlay-node swarm leave\" to leave the swarm"
                                        : ""));
                    } else if (trouble.isEmpty()) {
                        if (looks > LOOKS) {
                            lines.accept(
                                    isOwnManager
                                            ? "this node's manager has recovered"
                                            : "contact with the swarm's managers is restored");
                        }
                        looks = 0;
                    }
                    host.pause().sleep(LOOK);
                }
            } catch (InterruptedException e) {
                // The node is shutting down.
            }
        });
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
