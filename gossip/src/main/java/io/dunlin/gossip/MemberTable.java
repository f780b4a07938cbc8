package io.dunlin.gossip;

import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.RunAddress;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state of every known member, including the local one, and the order in which members are probed.
 *
 * <p>An entry consists of a reference to an immutable state, a slot in the name index and a position in the probe
 * order. That is about 16 bytes plus the state, which members in one JVM can share. A map of objects would be ten times
 * larger, which for a simulation of 10,000 members is ten gigabytes instead of one.
 *
 * <p>Confined to the protocol thread, except that {@link #snapshot}, {@link #find} and {@link #runOf} are thread-safe.
 */
final class MemberTable {
    /** The maximum number of members. The table must be bounded because any sender can forge member names. */
    static final int MAX_MEMBERS = 1 << 17;

    /**
     * The heap budget per member, in bytes, which is used to derive the member limit. A member's state takes at most
     * 1.5 KB, and typically a quarter of that.
     */
    private static final int HEAP_PER_MEMBER = 4096;

    /** Limits the {@link Departures} to 4,096, and to one for each 128 KiB of heap. */
    private static final int MEMBERS_PER_DEPARTURE = 32;

    private static final int INITIAL_CAPACITY = 16;
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private final RandomGenerator random;
    private final int maxMembers;
    private final Departures departures;
    /**
     * The member states, unordered; the first {@link #size} elements are in use. Written under the lock, like all
     * fields that a snapshot reads.
     */
    private NodeState[] states = new NodeState[INITIAL_CAPACITY];

    private int size;
    /**
     * An open-addressing hash table keyed by member name, at most half full. Each slot holds an index into
     * {@link #states} plus 1, or 0 if the slot is empty.
     */
    private int[] slots = new int[INITIAL_CAPACITY * 2];
    /** The indexes into {@link #states}, in the order in which the members are probed. */
    private int[] order = new int[INITIAL_CAPACITY];

    private int cursor;
    private int live;
    private int digest;
    /** The time at which each departed member failed or left, in nanoseconds, oldest first. */
    private final Map<String, Long> departedSince = new LinkedHashMap<>();

    private volatile @Nullable Snapshot snapshot;

    /**
     * Creates an empty table.
     *
     * @param maxHeap the maximum heap size of the process, in bytes
     */
    MemberTable(RandomGenerator random, long maxHeap) {
        this.random = random;
        this.maxMembers = (int) Math.min(MAX_MEMBERS, maxHeap / HEAP_PER_MEMBER);
        this.departures = new Departures(maxMembers / MEMBERS_PER_DEPARTURE);
    }

    /**
     * A point-in-time copy of the member list. {@code all} holds every member, and {@code live} holds those that are
     * alive or suspect.
     */
    record Snapshot(List<Member> all, List<Member> live) {}

    int size() {
        return size;
    }

    /** Returns the departed members that are not in this table. */
    Departures departures() {
        return departures;
    }

    /** Returns the number of alive or suspect members. */
    int live() {
        return live;
    }

    @Nullable
    NodeState get(String name) {
        int slot = slot(name);
        return slots[slot] == 0 ? null : states[slots[slot] - 1];
    }

    /** Returns a view of all member states. The view is valid until the table is next modified. */
    List<NodeState> states() {
        NodeState[] now = states;
        int length = size;
        return new AbstractList<>() {
            @Override
            public NodeState get(int index) {
                return now[index];
            }

            @Override
            public int size() {
                return length;
            }
        };
    }

    /**
     * Returns the time at which the named member failed or left, in nanoseconds, or {@code nowNanos} if it has not
     * departed.
     */
    long departedSince(String name, long nowNanos) {
        return departedSince.getOrDefault(name, nowNanos);
    }

    /** Adds a member at a random position in the probe order, or replaces its state. The table must not be full. */
    synchronized void put(NodeState state, long nowNanos) {
        if (size == states.length) {
            states = Arrays.copyOf(states, size * 2);
            order = Arrays.copyOf(order, size * 2);
            slots = new int[size * 4];
            for (int index = 0; index < size; index++) {
                slots[slot(states[index].name())] = index + 1;
            }
        }
        int slot = slot(state.name());
        boolean wasLive = false;
        if (slots[slot] == 0) {
            departures.forget(state.name());
            states[size] = state;
            order[size] = size;
            swap(order, size, random.nextInt(size + 1));
            slots[slot] = ++size;
        } else {
            int index = slots[slot] - 1;
            wasLive = isLive(states[index]);
            digest ^= hash(states[index]);
            states[index] = state;
        }
        digest ^= hash(state);
        boolean isLive = isLive(state);
        live += (isLive ? 1 : 0) - (wasLive ? 1 : 0);
        if (isLive) {
            departedSince.remove(state.name());
        } else {
            departedSince.putIfAbsent(state.name(), nowNanos);
        }
        snapshot = null;
    }

    /**
     * Returns the XOR of a hash of each alive member's name and incarnation, which is part of the wire format. Suspects
     * are left out, because a push/pull does not make two members agree on whether one is already dead.
     */
    int digest() {
        return digest;
    }

    private static int hash(NodeState state) {
        long mixed = ((state.incarnation() << 32) ^ state.name().hashCode()) * GOLDEN_RATIO;
        return state.state() == State.ALIVE ? (int) (((mixed ^ (mixed >>> 32)) * GOLDEN_RATIO) >>> 32) : 0;
    }

    boolean isFull() {
        return size >= maxMembers;
    }

    int maxMembers() {
        return maxMembers;
    }

    /**
     * Returns the next member in probe order that matches {@code filter}, or null if there is none. The order is
     * shuffled after each round, so members are probed about equally often but at unpredictable times.
     */
    @Nullable
    NodeState nextInRound(Predicate<NodeState> filter) {
        for (int looked = 0; looked < 2 * size; looked++) {
            if (cursor >= size) {
                shuffle();
                cursor = 0;
            }
            NodeState next = states[order[cursor++]];
            if (filter.test(next)) {
                return next;
            }
        }
        return null;
    }

    /** Returns up to {@code count} distinct members that match {@code filter}, chosen uniformly at random. */
    List<NodeState> random(int count, Predicate<NodeState> filter) {
        var chosen = new ArrayList<NodeState>(count);
        // Random sampling succeeds quickly if most members match; otherwise fall back to a full scan.
        for (int i = 0; i < 4 * count + 8 && chosen.size() < count && size > 0; i++) {
            choose(states[random.nextInt(size)], filter, chosen);
        }
        if (chosen.size() < count && size > 0) {
            int start = random.nextInt(size);
            for (int i = 0; i < size && chosen.size() < count; i++) {
                choose(states[(start + i) % size], filter, chosen);
            }
        }
        return chosen;
    }

    private static void choose(NodeState state, Predicate<NodeState> filter, List<NodeState> chosen) {
        if (filter.test(state) && !chosen.contains(state)) {
            chosen.add(state);
        }
    }

    /** Moves the members that died or left more than {@code keepNanos} ago to the {@link #departures}. */
    void purgeDeparted(long nowNanos, long keepNanos) {
        if (!departedSince.isEmpty()
                && nowNanos - departedSince.values().iterator().next() > keepNanos) {
            removeDeparted(nowNanos, keepNanos);
        }
    }

    /** Returns whether any failed or departed member is waiting to be purged. */
    boolean hasDeparted() {
        return !departedSince.isEmpty();
    }

    private synchronized void removeDeparted(long nowNanos, long keepNanos) {
        var moved = new int[size];
        int kept = 0;
        for (int index = 0; index < size; index++) {
            NodeState state = states[index];
            Long since = departedSince.get(state.name());
            if (since != null && nowNanos - since > keepNanos) {
                departedSince.remove(state.name());
                departures.remember(state);
                moved[index] = -1;
            } else {
                moved[index] = kept;
                states[kept++] = state;
            }
        }
        int before = size;
        int place = 0;
        int rest = cursor;
        for (int i = 0; i < before; i++) {
            if (i == cursor) {
                rest = place;
            }
            if (moved[order[i]] >= 0) {
                order[place++] = moved[order[i]];
            }
        }
        cursor = Math.min(rest, kept);
        Arrays.fill(states, kept, before, null);
        size = kept;
        Arrays.fill(slots, 0);
        for (int index = 0; index < size; index++) {
            slots[slot(states[index].name())] = index + 1;
        }
        snapshot = null;
    }

    /** Returns the member with the given name in any state, in constant time. */
    synchronized Optional<Member> find(String name) {
        return Optional.ofNullable(get(name)).map(MemberTable::member);
    }

    /** Returns the run ID of the member with the given name, or 0 if it is unknown. */
    synchronized long runOf(String name) {
        NodeState state = get(name);
        return state == null ? 0 : Runs.of(state);
    }

    /**
     * Returns an immutable snapshot of the members as {@link Member} objects. The snapshot is built lazily, at most
     * once per modification of the table.
     */
    Snapshot snapshot() {
        Snapshot ready = snapshot;
        return ready != null ? ready : makeSnapshot();
    }

    private synchronized Snapshot makeSnapshot() {
        Snapshot ready = snapshot;
        if (ready == null) {
            var all = new Member[size];
            var alive = new ArrayList<Member>(live);
            for (int index = 0; index < size; index++) {
                all[index] = member(states[index]);
                if (isLive(states[index])) {
                    alive.add(all[index]);
                }
            }
            ready = new Snapshot(List.of(all), List.copyOf(alive));
            snapshot = ready;
        }
        return ready;
    }

    static Member member(NodeState state) {
        Member.State now = switch (state.state()) {
            case ALIVE -> Member.State.ALIVE;
            case SUSPECT -> Member.State.SUSPECT;
            case DEAD -> Member.State.DEAD;
            case LEFT -> Member.State.LEFT;
        };
        return new Member(
                state.name(),
                RunAddress.plain(state.address()),
                RoutingAnnouncement.applicationPart(state.meta()),
                state.versions(),
                now);
    }

    static boolean isLive(NodeState state) {
        return state.state() == State.ALIVE || state.state() == State.SUSPECT;
    }

    private void shuffle() {
        for (int i = size - 1; i > 0; i--) {
            swap(order, i, random.nextInt(i + 1));
        }
    }

    private static void swap(int[] array, int i, int j) {
        int value = array[i];
        array[i] = array[j];
        array[j] = value;
    }

    /** Returns the hash table slot that holds {@code name}, or the empty slot where it would be inserted. */
    private int slot(String name) {
        int mask = slots.length - 1;
        int hash = name.hashCode() * 0x9E37_79B9;
        int slot = (hash ^ hash >>> 15) & mask;
        while (slots[slot] != 0 && !states[slots[slot] - 1].name().equals(name)) {
            slot = slot + 1 & mask;
        }
        return slot;
    }
}
