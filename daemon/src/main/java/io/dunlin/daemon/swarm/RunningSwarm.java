package io.dunlin.daemon.swarm;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The swarm of the node that is running, for users that outlive the node. There is none during a restart. Thread-safe. */
public final class RunningSwarm {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable SwarmControl control;

    RunningSwarm() {}

    public Optional<SwarmControl> get() {
        return Optional.ofNullable(control);
    }

    /** Adds a listener that is called after each change, on the thread that starts or stops the node. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    void set(@Nullable SwarmControl next) {
        control = next;
        listeners.forEach(Runnable::run);
    }
}
