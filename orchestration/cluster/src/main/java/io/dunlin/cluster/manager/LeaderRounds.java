package io.dunlin.cluster.manager;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Paces a loop that exists on every node but works only on the Raft leader. Between rounds, the loop sleeps until the
 * node's assignments, the cluster state or the leader change; see {@link RoundTimer}. Only the loop's thread may wait;
 * the other methods are thread-safe.
 */
public final class LeaderRounds implements AutoCloseable {
    /** The idle time of a loop that has no deadline of its own. */
    public static final Duration UNTIL_EVENT = RoundTimer.RESYNC_INTERVAL;

    /** The longest sleep on a worker, which has no work until its assignments report a promotion. */
    static final Duration WORKER_RESYNC_INTERVAL = Duration.ofMinutes(5);

    private final ClusterMember member;
    private final RoundTimer timer;
    private final Runnable onChange;
    private final Consumer<Assignments> onAssignments;

    // The following fields are modified only while holding this object's monitor.
    private volatile @Nullable StateListeners replica;
    private boolean isListening;
    private boolean isClosed;

    public LeaderRounds(ClusterMember member, Host host) {
        this.member = member;
        this.timer = new RoundTimer(host);
        this.onChange = timer::wake;
        this.onAssignments = assignments -> {
            if (assignments.view().raftId() > 0 || replica != null) {
                timer.wake();
            }
        };
    }

    /** Reports an event of the loop's own, which causes another round. */
    public void wake() {
        timer.wake();
    }

    /**
     * Waits for the next round.
     *
     * @param interval the minimum time to wait
     * @param idleFor how long the loop has nothing to do unless an event arrives; zero if it has pending work
     * @throws InterruptedIOException if the thread is interrupted or this object is closed
     */
    public void await(Duration interval, Duration idleFor) throws InterruptedIOException {
        boolean getsEvents = subscribe();
        if (getsEvents && idleFor.equals(UNTIL_EVENT) && member.manager().isEmpty()) {
            timer.awaitEvent(interval, WORKER_RESYNC_INTERVAL);
        } else {
            timer.await(interval, getsEvents ? idleFor : Duration.ZERO);
        }
    }

    /** Follows the node's current manager. Returns whether every change since the last round will raise an event. */
    private synchronized boolean subscribe() {
        if (isClosed) {
            return false;
        }
        if (!isListening) {
            isListening = true;
            member.addListener(onAssignments);
        }
        StateListeners current =
                member.manager().map(ClusterStore::stateListeners).orElse(null);
        if (current == null) {
            unsubscribe();
            // The start of a manager raises no event, so a node that has been promoted polls until then.
            return member.assignments().filter(each -> each.view().raftId() > 0).isEmpty();
        }
        if (current.equals(replica)) {
            return true;
        }
        unsubscribe();
        replica = current;
        current.addObserver(onChange);
        return false;
    }

    private void unsubscribe() {
        if (replica != null) {
            replica.removeObserver(onChange);
            replica = null;
        }
    }

    /** Ends the wait of a loop that has been stopped, because an event can mask its interrupt. */
    @Override
    public synchronized void close() {
        isClosed = true;
        timer.close();
        member.removeListener(onAssignments);
        unsubscribe();
    }
}
