package io.dunlin.engine.events;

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

/** Watches whichever swarm the node is in, across joins, departures and restarts. Thread-safe. */
final class SwarmFollower implements AutoCloseable {
    /** How long the node's start waits for the watch, which takes longer only on a manager without a quorum. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(1);

    private final EngineHost host;
    private final InstantSource clock;
    private final SwarmEvents events;
    private volatile boolean isClosed;
    private volatile @Nullable SwarmWatch watch;

    // The following fields are guarded by this.
    private Optional<Swarm> followed = Optional.empty();
    private String lastSwarmId = "";

    /** When the node was last seen to be in no swarm, or to be stopped. */
    private Instant absentAt = Instant.MAX;

    SwarmFollower(EngineHost host, InstantSource clock, SwarmEvents events) {
        this.host = host;
        this.clock = clock;
        this.events = events;
    }

    /** Switches to the node's current swarm. It waits briefly, so that the first change after an init is not missed. */
    void refresh() {
        try {
            var _ = Thread.ofVirtual()
                    .name("dunlin-engine-events")
                    .start(this::follow)
                    .join(START_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void follow() {
        Optional<Swarm> current = host.swarm();
        if (current.isEmpty()) {
            absentAt = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        }
        if (isClosed || current.equals(followed)) {
            return;
        }
        closeWatch();
        followed = current;
        try {
            current.ifPresent(this::start);
        } catch (RuntimeException e) {
            fail(e);
        }
        if (isClosed) {
            closeWatch();
        }
    }

    private void start(Swarm swarm) {
        if (swarm.id().equals(lastSwarmId)) {
            events.failAll("the node has restarted");
        } else {
            reportArrival(swarm);
        }
        lastSwarmId = swarm.id();
        SwarmWatch started = swarm.watch(event -> events.publish(Event.of(event)));
        watch = started;
        var _ = started.ended()
                .whenCompleteAsync(
                        (_, error) -> {
                            if (error != null) {
                                restart(error);
                            }
                        },
                        Thread::startVirtualThread);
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
        events.publish(Event.of(new SwarmEvent(clock.instant(), type, SwarmEvent.Action.CREATE, id, name, Map.of())));
    }

    private synchronized void restart(Throwable error) {
        fail(error);
        followed = Optional.empty();
        follow();
    }

    private void fail(Throwable error) {
        String message = "cannot watch the swarm's events: " + error;
        host.log(message);
        events.failAll(message);
    }

    private void closeWatch() {
        SwarmWatch open = watch;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        closeWatch();
    }
}
