package io.dunlin.swarm.watch;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.StateListeners;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmEvent;
import io.dunlin.swarm.SwarmWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a swarm's events to one listener:
 * <ol>
 *   <li>After each commit, the manager's thread derives the {@link StateChanges} and queues them. It never waits: if the
 *       queue is full, the watch ends.
 *   <li>The watch's own thread passes the queued events to the listener.
 *   <li>Once a second, that thread also queues the {@link LivenessChanges}, and follows the node's demotion. On
 *       a worker, it sleeps until the assignments report a promotion.
 * </ol>
 */
final class RunningWatch implements SwarmWatch {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final ClusterMember member;
    private final Host host;
    private final Swarm swarm;
    private final Consumer<SwarmEvent> listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The replica that is being followed. It is confined to the watch's thread, once that has started. */
    private @Nullable Subscription subscription;

    // The following fields are guarded by this.
    private final Queue<SwarmEvent> queue = new ArrayDeque<>();
    private boolean isClosed;
    private boolean hasOverflowed;

    /** Whether the node is a worker, which has no events to report. Guarded by this. */
    private boolean isWorker;

    private record Subscription(StateListeners replica, StateChanges changes, LivenessChanges liveness) {}

    RunningWatch(ClusterMember member, Host host, Swarm swarm, Consumer<SwarmEvent> listener) {
        this.member = member;
        this.host = host;
        this.swarm = swarm;
        this.listener = listener;
    }

    /** Subscribes on the calling thread, so that no change is missed that the caller makes next. */
    void start() {
        try {
            poll();
            // A watch never restarts, because it may have lost events. Its owner gets the failure instead.
            var _ = host.supervisor().spawn("dunlin-swarm-watch", this::run);
        } catch (RuntimeException e) {
            unsubscribe();
            ended.completeExceptionally(e);
            throw e;
        }
    }

    private void run() {
        Consumer<Assignments> onAssignments = _ -> updateRole();
        try {
            member.addListener(onAssignments);
            deliver();
            unsubscribe();
            ended.complete(null);
        } catch (InterruptedException | RuntimeException | Error e) {
            close();
            unsubscribe();
            ended.completeExceptionally(e);
        } finally {
            member.removeListener(onAssignments);
        }
    }

    private synchronized void updateRole() {
        boolean isWorkerNow = member.assignments()
                .filter(latest -> latest.view().raftId() == 0)
                .isPresent();
        if (isWorker != isWorkerNow) {
            isWorker = isWorkerNow;
            notifyAll();
        }
    }

    private void deliver() throws InterruptedException {
        long nextPoll = now() + POLL_INTERVAL.toNanos();
        while (!isDrained()) {
            next(nextPoll).ifPresent(listener);
            if (now() - nextPoll >= 0) {
                poll();
                nextPoll = now() + POLL_INTERVAL.toNanos();
            }
        }
    }

    private long now() {
        return host.nanoClock().getAsLong();
    }

    private synchronized Optional<SwarmEvent> next(long deadline) throws InterruptedException {
        while (queue.isEmpty() && !isClosed && isWorker && subscription == null) {
            wait();
        }
        while (queue.isEmpty() && !isClosed && deadline - now() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - now());
        }
        return Optional.ofNullable(queue.poll());
    }

    private synchronized boolean isDrained() {
        if (queue.isEmpty() && hasOverflowed) {
            throw new IllegalStateException("the listener has fallen " + MAX_BACKLOG
                    + " events behind: watch again, and read the swarm's current state");
        }
        return queue.isEmpty() && isClosed;
    }

    private synchronized void enqueue(SwarmEvent event) {
        if (isClosed) {
            return;
        }
        if (queue.size() < MAX_BACKLOG) {
            queue.add(event);
        } else {
            hasOverflowed = true;
            isClosed = true;
        }
        notifyAll();
    }

    private void poll() {
        Optional<? extends ClusterStore> manager = member.manager();
        try {
            if (manager.isEmpty()) {
                unsubscribe();
            } else {
                subscribe(manager.get()).liveness().update(swarm.members());
            }
        } catch (IOException _) {
            // The manager is stopping because the node has been demoted or closed. The next poll sees that.
        }
    }

    private Subscription subscribe(ClusterStore manager) throws IOException {
        Subscription current = subscription;
        if (current != null && current.replica().equals(manager.stateListeners())) {
            return current;
        }
        unsubscribe();
        manager.catchUp(); // The entries that a restarted manager applies again are not new.
        var changes = new StateChanges(member.node(), host.clock(), this::enqueue);
        var fresh =
                new Subscription(manager.stateListeners(), changes, new LivenessChanges(host.clock(), this::enqueue));
        subscription = manager.read(state -> {
            changes.accept(state);
            fresh.replica().add(changes);
            return fresh;
        });
        return fresh;
    }

    private void unsubscribe() {
        if (subscription != null) {
            subscription.replica().remove(subscription.changes());
            subscription = null;
        }
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
