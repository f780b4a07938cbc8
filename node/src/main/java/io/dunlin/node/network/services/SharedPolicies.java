package io.dunlin.node.network.services;

import io.dunlin.gossip.Row;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import io.dunlin.node.state.services.GossipedPolicies;
import io.dunlin.node.state.services.PolicyAnnouncements;
import io.dunlin.node.state.services.PolicyDigests;
import io.dunlin.node.state.services.PolicyStore;
import io.dunlin.node.state.services.Seniority;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the shared policies of one network up to date with gossip and with the policy file. Names of services are in lower
 * case. Guarded by the node's lock.
 * <ol>
 *   <li>{@link #restore} adopts the stored policies.
 *   <li>The node {@linkplain #awaitsOthers waits} until it has {@linkplain PolicyDigests caught up} with the network's other
 *       nodes, or has found that none answers.
 *   <li>Each change, whether {@linkplain #set made here} or {@linkplain #learn learned}, is stored and then enforced.
 * </ol>
 */
final class SharedPolicies {
    private static final Duration JOIN_POLL_INTERVAL = Duration.ofMillis(20);

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NetworkState network;
    private final PolicyTable table;
    private final PolicyStore store;
    private final Supplier<Set<String>> localServices;
    private final Runnable enforce;
    private final GossipedPolicies gossiped;
    private final PolicyDigests digests;

    /** The services for which a command has the {@linkplain PolicyTurns turn}. */
    private final Set<String> commands = new HashSet<>();

    /** The services whose current revision was made here in place of a lost one. */
    private final Set<String> replacedLosses = new HashSet<>();

    private @Nullable SortedSet<Row> learnedRows;
    private boolean isClosed;
    private boolean isReviewScheduled;

    /** Once false, it stays so. */
    private boolean awaitsOthers = true;

    /** Whether a change has failed, so that the guards may lag behind the policies. */
    private boolean wasInterrupted;

    /**
     * Creates an instance without policies.
     *
     * @param localServices returns the services that have a backend on this node
     * @param enforce guards all endpoints, and then calls {@link #onEnforced}
     */
    SharedPolicies(
            NodeEnvironment env,
            NodeLock lock,
            NetworkState network,
            PolicyTable table,
            PolicyStore store,
            Supplier<Set<String>> localServices,
            Runnable enforce) {
        this.env = env;
        this.lock = lock;
        this.network = network;
        this.table = table;
        this.store = store;
        this.localServices = localServices;
        this.enforce = enforce;
        this.gossiped = new GossipedPolicies(env.name(), network.vni(), table);
        this.digests = new PolicyDigests(env.name(), network.vni(), gossiped, table);
    }

    AccessPolicy get(String service) {
        return gossiped.get(service);
    }

    @Nullable
    Revision revisionOf(String service) {
        return gossiped.revisionOf(service);
    }

    /** Returns the services that have rules, or whose rules were removed. */
    Set<String> services() {
        return gossiped.services();
    }

    /** Returns whether an earlier run knew a later policy than this one does, and could not store it. */
    boolean isLost(String service) {
        Revision known = revisionOf(service);
        return store.unstoredTime(network.name(), service) > (known == null ? -1 : known.time());
    }

    /** Returns whether undoing the last {@link #set} would bring back a policy that is known to be out of date. */
    boolean hasReplacedLoss(String service) {
        return replacedLosses.contains(service);
    }

    /** Replaces a policy, and schedules its write. The caller enforces it. */
    void set(String service, AccessPolicy policy) {
        boolean wasLost = isLost(service);
        long time = Math.max(env.wallClock().getAsLong(), store.unstoredTime(network.name(), service) + 1);
        if (commands.contains(service)) {
            gossiped.setByCommand(service, policy, time);
        } else {
            gossiped.set(service, policy, time);
        }
        store.save(network.name(), gossiped);
        if (wasLost) {
            replacedLosses.add(service);
        } else {
            replacedLosses.remove(service);
        }
    }

    void beginCommand(String service) {
        commands.add(service);
        gossiped.acknowledgeOverride(service);
    }

    void endCommand(String service) {
        commands.remove(service);
    }

    /** Applies the stored policies, and then those that gossip has delivered. */
    void restore() {
        store.restore(network.name(), gossiped);
        enforce.run();
        learn();
        if (awaitsOthers) {
            env.supervisor().complete("dunlin-policy-join", this::awaitOthers);
        }
    }

    /** Returns whether the node has yet to receive the policies of other nodes. */
    boolean awaitsOthers() {
        return awaitsOthers;
    }

    /** Ends the wait for other nodes also if none answers, in which case gossip delivers nothing. */
    private void awaitOthers() {
        while (true) {
            LockSupport.parkNanos(JOIN_POLL_INTERVAL.toNanos());
            synchronized (lock) {
                if (isClosed || !awaitsOthers) {
                    return;
                }
                if (!awaitsRows() && !lacksPolicies()) {
                    try (var _ = lock.change()) {
                        learn();
                    }
                }
            }
        }
    }

    /** Implements {@link ServicePolicies#learn}. */
    void learn() {
        boolean hasHeard = awaitsOthers && !awaitsRows(); // This must precede the reading of the rows.
        learnRows();
        if (hasHeard && !isClosed && !lacksPolicies()) {
            awaitsOthers = false;
            wasInterrupted = true; // until all endpoints are guarded
            enforce.run();
        }
    }

    /** Makes the next {@link #learn} read the rows, even if they have not changed. */
    void invalidate() {
        learnedRows = null;
    }

    /** Returns whether a policy has been left out for lack of memory. */
    boolean hasSkipped() {
        return gossiped.hasSkipped();
    }

    /** Stored policies stand in for those of seeds that do not answer. */
    private boolean awaitsRows() {
        return table.awaitsRows(gossiped.services().isEmpty());
    }

    private boolean lacksPolicies() {
        SortedSet<Row> rows = table.rows().orElse(null);
        Seniority seniority = table.seniority().orElse(null);
        return rows != null && seniority != null && digests.differFromAll(rows, seniority);
    }

    @SuppressWarnings("ReferenceEquality") // the table returns the same snapshot until a row changes
    private void learnRows() {
        SortedSet<Row> rows = table.rows().orElse(null);
        Seniority seniority = table.seniority().orElse(null);
        if (isClosed
                || rows == null
                || seniority == null
                || (rows == learnedRows && !gossiped.needsReview(seniority))) {
            return;
        }
        learnedRows = rows;
        try {
            learn(rows, seniority);
        } catch (RuntimeException | Error e) {
            wasInterrupted = true;
            learnedRows = null;
            throw e;
        }
    }

    private void learn(SortedSet<Row> rows, Seniority seniority) {
        Set<String> local = localServices.get();
        if (gossiped.learn(rows, local::contains) || wasInterrupted) {
            store.save(network.name(), gossiped);
            enforce.run();
        }
        if (gossiped.review(rows, local::contains, seniority, env.nanoClock().getAsLong()) && !isReviewScheduled) {
            env.supervisor().complete("dunlin-policy-review", this::reviewLater);
            isReviewScheduled = true;
        }
    }

    private void reviewLater() {
        LockSupport.parkNanos(PolicyAnnouncements.TURN.toNanos()); // An early review only schedules another.
        synchronized (lock) {
            isReviewScheduled = false;
            if (!isClosed) {
                try (var _ = lock.change()) {
                    learn();
                }
            }
        }
    }

    /** Notes that the guards may lag behind the policies, until {@link #onEnforced}. */
    void markInterrupted() {
        wasInterrupted = true;
    }

    boolean wasInterrupted() {
        return wasInterrupted;
    }

    /** Notes that all endpoints are guarded by the current policies. */
    void onEnforced() {
        if (!awaitsOthers && !isClosed) {
            digests.announce();
        }
        wasInterrupted = false;
    }

    List<String> faults() {
        return gossiped.faults();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Stops announcing and learning. The policies remain known. */
    void close() {
        isClosed = true;
        gossiped.withdraw();
        digests.withdraw();
        store.detached(network.name());
    }
}
