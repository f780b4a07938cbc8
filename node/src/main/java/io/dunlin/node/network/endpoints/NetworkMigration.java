package io.dunlin.node.network.endpoints;

import io.dunlin.gossip.Row;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.Problem;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.records.NodeRecord;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Switches a network that a swarm of version 0.7.0 created to encryption, while it carries traffic:
 *
 * <ol>
 *   <li>An upgraded node opens the network as an encrypted one, with the smaller MTU. It sends ESP to the upgraded
 *       nodes and plain VXLAN to the others, and accepts both.
 *   <li>When the last node has been upgraded, all traffic is therefore ESP, and the managers store that the network is
 *       encrypted.
 *   <li>Each node stops accepting plain VXLAN when it learns of that. No node sends any, so the order does not matter.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class NetworkMigration {
    private final NodeLock lock;
    private final ErrorLog errors;
    private final Optional<CompletionStage<Void>> stored;
    private volatile boolean isPending;

    /** @param stored completes in step 2; empty if the network needs no migration */
    NetworkMigration(NodeLock lock, ErrorLog errors, Optional<CompletionStage<Void>> stored) {
        this.lock = lock;
        this.errors = errors;
        this.stored = stored;
        this.isPending = stored.isPresent();
    }

    /** Returns whether the network still accepts plain VXLAN only because it awaits encryption. */
    public boolean isPending() {
        return isPending;
    }

    /**
     * Describes a network whose migration is pending.
     *
     * @param nodes the gossiped records of the live nodes
     */
    public static Problem problem(String network, Collection<Row> nodes) {
        String older = nodes.stream()
                .filter(row -> row.key().equals(row.owner()) && !NodeRecord.supportsMigration(row.value()))
                .map(Row::owner)
                .filter(LegalName::isLegal)
                .sorted()
                .collect(Collectors.joining(", "));
        return new Problem(
                Problem.SECURITY,
                "network " + network,
                "it accepts clear text until all nodes of the swarm are upgraded: "
                        + (older.isEmpty()
                                ? "\"overlay-node status\" on a manager names the nodes to upgrade or remove"
                                : "upgrade or remove " + older));
    }

    /** Runs step 3 as one change under the node's lock, when it is due. Call this once. */
    public void completeWith(Runnable change) {
        stored.ifPresent(stage -> stage.thenRun(() -> complete(change)));
    }

    private void complete(Runnable change) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                isPending = false;
                change.run();
            } catch (RuntimeException e) {
                errors.record("cannot complete the encryption of a network", e);
            }
        }
    }
}
