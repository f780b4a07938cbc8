package io.dunlin.swarm.watch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the entries of one table of the cluster state, to find those that a commit has changed. Entries are
 * immutable, and most commits change none, so the usual cost is one reference comparison per entry. Not thread-safe.
 */
final class TrackedTable<E> {
    private final Function<E, String> id;
    private List<E> known = List.of();

    /** A changed entry. {@code before} is null if it has been created, and {@code after} if it has been removed. */
    record Change<E>(@Nullable E before, @Nullable E after) {}

    TrackedTable(Function<E, String> id) {
        this.id = id;
    }

    /** Remembers the current entries, and returns how they differ from the previous ones, removals first. */
    List<Change<E>> update(Collection<E> current) {
        if (isKnown(current)) {
            return List.of();
        }
        var remaining = new LinkedHashMap<String, E>();
        known.forEach(entry -> remaining.put(id.apply(entry), entry));
        var written = new ArrayList<Change<E>>();
        for (E entry : current) {
            E before = remaining.remove(id.apply(entry));
            if (!Objects.equals(before, entry)) {
                written.add(new Change<>(before, entry));
            }
        }
        known = List.copyOf(current);
        var changes = new ArrayList<Change<E>>();
        remaining.values().forEach(entry -> changes.add(new Change<>(entry, null)));
        changes.addAll(written);
        return List.copyOf(changes);
    }

    private boolean isKnown(Collection<E> current) {
        if (current.size() != known.size()) {
            return false;
        }
        Iterator<E> previous = known.iterator();
        for (E entry : current) {
            if (!Objects.equals(entry, previous.next())) {
                return false;
            }
        }
        return true;
    }
}
