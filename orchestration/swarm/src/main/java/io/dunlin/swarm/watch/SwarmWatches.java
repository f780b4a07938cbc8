package io.dunlin.swarm.watch;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmEvent;
import io.dunlin.swarm.SwarmWatch;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The open watches of one node, which end with it. Thread-safe. */
public final class SwarmWatches implements AutoCloseable {
    private final ClusterMember member;
    private final Host host;
    private final Set<SwarmWatch> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    public SwarmWatches(ClusterMember member, Host host) {
        this.member = member;
        this.host = host;
    }

    /** Implements {@link Swarm#watch}. */
    public SwarmWatch start(Swarm swarm, Consumer<SwarmEvent> listener) {
        var watch = new RunningWatch(member, host, swarm, listener);
        open.add(watch);
        var _ = watch.ended().whenComplete((_, _) -> open.remove(watch));
        if (isClosed) {
            watch.close();
        }
        watch.start();
        return watch;
    }

    @Override
    public void close() {
        isClosed = true;
        open.forEach(SwarmWatch::close);
    }
}
