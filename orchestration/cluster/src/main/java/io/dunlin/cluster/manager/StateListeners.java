package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The listeners of one replica of the cluster state. They are called after each committed change and each installed
 * snapshot, by the thread that applies the Raft log, so they must neither block nor keep the state. Thread-safe.
 */
public final class StateListeners {
    private final List<Consumer<ClusterState>> all = new CopyOnWriteArrayList<>();
    private final List<Runnable> observers = new CopyOnWriteArrayList<>();

    StateListeners() {}

    /** Adds a listener. If this is called within {@link ClusterStore#read}, it sees every change after that read. */
    public void add(Consumer<ClusterState> listener) {
        all.add(listener);
    }

    public void remove(Consumer<ClusterState> listener) {
        all.remove(listener);
    }

    /** Adds an observer, which is called when the state or the leader changes, and when the manager closes. */
    void addObserver(Runnable observer) {
        observers.add(observer);
    }

    void removeObserver(Runnable observer) {
        observers.remove(observer);
    }

    void changed(ClusterState state) {
        notifyObservers();
        all.forEach(listener -> listener.accept(state));
    }

    void notifyObservers() {
        observers.forEach(Runnable::run);
    }
}
