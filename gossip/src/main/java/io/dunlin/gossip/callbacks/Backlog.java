package io.dunlin.gossip.callbacks;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The calls that wait for a {@link CallbackThread}, oldest first. Beyond its budget, it grows by at most one change for
 * each member or row that exists, or that the recipient believes to exist. Not thread-safe.
 */
final class Backlog {
    /** The approximate memory of a waiting call besides its data, in bytes. */
    static final int OVERHEAD = 256;

    private final long budget;
    private final Set<Entry> entries = new LinkedHashSet<>();
    private final Map<Class<?>, Long> usedBytes = new HashMap<>();

    /** The latest change of each subject, if it arrived beyond the budget. */
    private final Map<Object, Entry> coalescible = new HashMap<>();

    enum Outcome {
        QUEUED,
        COALESCED,
        DROPPED
    }

    /** A call for one member. Entries are compared by identity, because equal events can repeat. */
    static final class Entry {
        final Callbacks owner;
        final Runnable call;

        private Entry(Callbacks owner, Runnable call) {
            this.owner = owner;
            this.call = call;
        }
    }

    /** Creates a backlog that has {@code budget} bytes for each class of {@link Callback}. */
    Backlog(long budget) {
        this.budget = budget;
    }

    Outcome offer(Callbacks owner, Callback call) {
        boolean hasRoom = usedBytes.getOrDefault(call.getClass(), 0L) < budget;
        if (call instanceof Callback.Change change) {
            Entry earlier = coalescible.remove(change.subject());
            if (!hasRoom) {
                coalesce(owner, earlier, change);
                return earlier == null ? Outcome.QUEUED : Outcome.COALESCED;
            }
        } else if (!hasRoom) {
            return Outcome.DROPPED;
        }
        var _ = append(owner, call);
        return Outcome.QUEUED;
    }

    private void coalesce(Callbacks owner, @Nullable Entry earlier, Callback.Change change) {
        Callback.Change net = change;
        if (earlier != null) {
            net = change.after((Callback.Change) earlier.call);
            remove(earlier);
        }
        if (net != null) {
            coalescible.put(net.subject(), append(owner, net));
        }
    }

    /** Adds a call regardless of the budget. */
    Entry append(Callbacks owner, Runnable call) {
        var entry = new Entry(owner, call);
        entries.add(entry);
        account(call, 1);
        return entry;
    }

    void remove(Entry entry) {
        entries.remove(entry);
        account(entry.call, -1);
        if (entry.call instanceof Callback.Change change) {
            coalescible.remove(change.subject(), entry);
        }
    }

    private void account(Runnable call, long sign) {
        if (call instanceof Callback counted) {
            usedBytes.merge(call.getClass(), sign * (OVERHEAD + counted.retainedBytes()), Long::sum);
        }
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    boolean contains(Entry entry) {
        return entries.contains(entry);
    }

    Entry oldest() {
        return entries.iterator().next();
    }

    List<Entry> of(Callbacks owner) {
        return entries.stream().filter(entry -> entry.owner.equals(owner)).toList();
    }
}
