package io.dunlin.engine.events;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmEvent;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmWatch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the events of whichever swarm the node is in, across joins, departures and restarts. After a gap between two
 * watches, the clients are cut off once the new watch exists, so that one that reconnects misses nothing more.
 * Thread-safe.
 */
public final class SwarmFollower implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(SwarmFollower.class);

    /** How long the node's start waits for the watch, which takes longer only on a manager without a quorum. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final EngineHost host;
    private final Supervisor supervisor;
    private final InstantSource clock;
    private final SwarmEvents events = new SwarmEvents();
    private final Flag closed = new Flag();
    private volatile @Nullable SwarmWatch watch;

    // The following fields are guarded by this.
    private Optional<Swarm> followed = Optional.empty();
    private String lastSwarmId = "";

    /** Why there is no watch, or an empty string if the last one has not failed. */
    private String failure = "";

    /** When the node was last seen to be in no swarm, or to be stopped. */
    private Instant absentAt = Instant.MAX;

    public SwarmFollower(EngineHost host, InstantSource clock) {
        this.host = host;
        this.supervisor = Supervisor.of(host);
        this.clock = clock;
    }

    /** Starts to record. */
    public void start() {
        host.onSwarmChange(this::refresh);
        refresh();
    }

    SwarmEvents events() {
        return events;
    }

    /** Switches to the node's current swarm. It waits briefly, so that the first change after an init is not missed. */
    private void refresh() {
        try {
            var _ = startFollowing().thread().join(START_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Loop startFollowing() {
        Loop loop = supervisor.loop(
                "dunlin-engine-events",
                Loop.OnFailure.RESTART,
                () -> !follow() && !closed.await(RETRY_INTERVAL.toNanos()));
        loop.start();
        return loop;
    }

    /** Makes one attempt to watch the current swarm. Returns false if another one is needed. */
    private synchronized boolean follow() {
        boolean isDone = closed.isSet() || tryToFollow();
        if (closed.isSet()) {
            closeWatch();
        }
        return isDone;
    }

    /** Returns false if the watch could not be started. */
    private boolean tryToFollow() {
        Optional<Swarm> current = host.swarm();
        if (current.isEmpty()) {
            absentAt = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        }
        if (!current.equals(followed)) {
            closeWatch();
            try {
                current.ifPresent(this::watch);
            } catch (RuntimeException e) {
                fail(e);
                events.failAll(failure);
                return false;
            }
            followed = current;
        }
        if (!failure.isEmpty()) {
            events.failAll(failure);
            failure = "";
        }
        return true;
    }

    private void watch(Swarm swarm) {
        boolean isRestart = swarm.id().equals(lastSwarmId);
        if (!isRestart) {
            reportArrival(swarm);
        }
        lastSwarmId = swarm.id();
        SwarmWatch started = swarm.watch(events::publish);
        watch = started;
        if (isRestart && failure.isEmpty()) {
            events.failAll("the node has restarted");
        }
        var _ = started.ended().whenComplete((_, error) -> {
            if (error != null) {
                restart(error);
            }
        });
    }

    /** Reports what an init or a join has created before the swarm could be watched. */
    private void reportArrival(Swarm swarm) {
        try {
            SwarmMember self = swarm.member("self");
            if (self.since().isBefore(absentAt)) {
                return;
            }
            created(SwarmEvent.Type.NODE, self.id(), self.hostname());
            for (SwarmNetwork network : swarm.networks()) {
                if (network.isIngress() && !network.revision().created().isBefore(self.since())) {
                    created(SwarmEvent.Type.NETWORK, network.id(), network.name());
                }
            }
        } catch (IOException _) {
            // The node is a worker, which reports no events.
        }
    }

    private void created(SwarmEvent.Type type, String id, String name) {
        events.publish(new SwarmEvent(clock.instant(), type, SwarmEvent.Action.CREATE, id, name, Map.of()));
    }

    /**
     * Replaces a watch that has failed. It uses another thread, because the caller may be in the middle of starting
     * that watch.
     */
    private void restart(Throwable error) {
        supervisor.complete("dunlin-engine-events", () -> {
            fail(error);
            var _ = startFollowing();
        });
    }

    private synchronized void fail(Throwable error) {
        String message = "cannot watch the swarm's events: " + error;
        if (!message.equals(failure)) {
            LOG.warn(host.log(), message);
        }
        failure = message;
        followed = Optional.empty();
    }

    private void closeWatch() {
        SwarmWatch open = watch;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() {
        closed.set();
        closeWatch();
    }
}
