package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import java.time.Duration;
import java.util.function.Consumer;

/** Says when a node hears nothing from its swarm's managers, and when it does again. What it has goes on meanwhile. */
final class SwarmTrouble implements AutoCloseable {
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** Managers that start anew, or choose another leader, are back by then. */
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
                        lines.accept((isOwnManager ? "" : "this node goes on without its swarm's managers: ")
                                + trouble
                                + (membership.isRemoved()
                                        ? ". \"overlay-node swarm leave\" ends its part in the swarm"
                                        : ""));
                    } else if (trouble.isEmpty()) {
                        if (looks > LOOKS) {
                            lines.accept(
                                    isOwnManager
                                            ? "this node's manager has recovered"
                                            : "the swarm's managers are heard again");
                        }
                        looks = 0;
                    }
                    host.pause().sleep(LOOK);
                }
            } catch (InterruptedException e) {
                // the node is ending
            }
        });
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
