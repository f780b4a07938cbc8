package io.dunlin.node.state.addresses;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What each host of a {@link World} has been told about the others. It is recorded from the rows and messages that the world
 * has delivered, and never read from a {@link Roster}, so that a host which wrongly forgets another is not excused.
 */
final class History {
    /** The shortest silence after which the rules permit a takeover. */
    private static final long TAKEOVER_SILENCE = 10 * World.SECOND;

    private final World world;
    private final Map<String, Memory> memories = new HashMap<>();
    private final Map<String, Long> highestIncarnations = new HashMap<>();
    private boolean hasLostState;

    /** The sets are immutable, so that a message in flight can refer to one. */
    private static final class Memory {
        final Map<String, Long> heardAt = new HashMap<>();
        Set<String> known = Set.of();

        /** The hosts that it knew when it last sent a message, which must be in its state file. */
        Set<String> stored = Set.of();

        void learn(Set<String> hosts) {
            if (!known.containsAll(hosts)) {
                var all = new HashSet<>(known);
                all.addAll(hosts);
                known = Set.copyOf(all);
            }
        }
    }

    History(World world) {
        this.world = world;
    }

    private Memory of(String host) {
        return memories.computeIfAbsent(host, _ -> new Memory());
    }

    void onIncarnation(String host, long incarnation) {
        highestIncarnations.merge(host, incarnation, Math::max);
    }

    void onRestart(String host) {
        Memory memory = of(host);
        memory.known = memory.stored;
        memory.heardAt.clear();
    }

    /** Notes that a host has lost its state file, or has erased it by retiring. */
    void onStateLost(String host) {
        memories.remove(host);
        hasLostState = true;
    }

    void onRow(String host, String owner) {
        of(host).learn(Set.of(owner));
    }

    /** Returns the hosts that the recipient of a message must learn from it, besides its sender. */
    Set<String> onSent(AddressMessage message) {
        Memory sender = of(message.from());
        sender.stored = sender.known;
        return message.isAnswer() && message.round() != 0 ? sender.known : Set.of();
    }

    /** Returns whether a message comes from the latest incarnation of a host. Its recipient may ignore any other. */
    boolean isCurrent(AddressMessage message) {
        return message.incarnation() >= highestIncarnations.getOrDefault(message.from(), Long.MAX_VALUE);
    }

    void onDelivered(AddressMessage message, Set<String> relayed) {
        Memory recipient = of(message.to());
        recipient.heardAt.put(message.from(), world.now);
        recipient.learn(Set.of(message.from()));
        recipient.learn(relayed);
    }

    /** Returns whether a host has had no message from another for long enough to take over its share. */
    boolean isSilent(String host, String other) {
        Long heardAt = of(host).heardAt.get(other);
        return heardAt == null || world.now - heardAt >= TAKEOVER_SILENCE;
    }

    /** Returns whether a host has not been told of another, which only the loss of some host's state can explain. */
    boolean isForgotten(String host, String other) {
        return hasLostState && !of(host).known.contains(other);
    }
}
