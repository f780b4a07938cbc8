package io.dunlin.cluster.manager;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Forwards new assignments to all registered listeners. Thread-safe. */
final class Listeners implements Consumer<Assignments> {
    private final List<Consumer<Assignments>> all = new CopyOnWriteArrayList<>();

    void add(Consumer<Assignments> listener) {
        all.add(listener);
    }

    void remove(Consumer<Assignments> listener) {
        all.remove(listener);
    }

    @Override
    public void accept(Assignments assignments) {
        all.forEach(listener -> listener.accept(assignments));
    }
}
