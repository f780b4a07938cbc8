package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.Trait.BOOKKEEPING;
import static io.dunlin.cluster.state.ServiceKeys.declare;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.swarm.service.DesiredTasks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Stores what the scheduler must remember about a service's current task specification, such as the status of its
 * update. The values are service settings, so they survive a leader change.
 *
 * <p>A manager of release 0.2.0 copies these settings unchanged when it replaces the specification. They therefore carry
 * a stamp of the specification that they describe, and are ignored if it does not match.
 */
public final class ProgressCodec {
    /** The slots that get no further task: theirs has completed, or may run only once. */
    public static final String FINISHED = "finished";

    /** The slots whose task has exited with code 0. */
    public static final String SUCCEEDED = "succeeded";

    /** The slots whose new task has failed during the current update. */
    public static final String FAILED = "failed";

    /** The slots of a replicated service, if scaling down has left gaps in their numbers. */
    public static final String SLOTS = "slots";

    /** The slots that an update or a scale-down has emptied. Their next task does not continue their last one. */
    public static final String VACATED = "vacated";

    /** Orders slot numbers numerically. The node IDs of a global service's slots all have the same length. */
    public static final Comparator<String> SLOT_ORDER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private static final String PREFIX = declare("renewal.progress.", BOOKKEEPING);
    private static final String STAMP = PREFIX + "of";

    /** The keys that describe the slots rather than the specification, and therefore outlive it. */
    private static final Set<String> KEPT = Set.of(STAMP, PREFIX + SLOTS, PREFIX + VACATED);

    private static final String CHANGED = declare("run.changedMillis", BOOKKEEPING);

    /** Marks a specification that a rollback has restored. It is never rolled back automatically. */
    private static final String ROLLED_BACK = declare("renewal.wentBack", BOOKKEEPING);

    private static final String RANGE = "..";

    private ProgressCodec() {}

    /** Forgets the progress of the previous specification, after it has been replaced. */
    static void reset(Map<String, String> settings, long nowMillis, boolean isRollback) {
        settings.keySet().removeIf(key -> key.startsWith(PREFIX) && !KEPT.contains(key));
        settings.put(CHANGED, Long.toString(nowMillis));
        settings.compute(ROLLED_BACK, (_, _) -> isRollback ? "" : null);
        if (settings.containsKey(STAMP)) {
            settings.put(STAMP, stamp(settings));
        }
    }

    /** Forgets all slots, after a change between slot numbers and node IDs. */
    static void forgetSlots(Map<String, String> settings) {
        List.of(FINISHED, SUCCEEDED, FAILED, SLOTS, VACATED).forEach(name -> put(settings, name, ""));
    }

    /** Returns a service without its progress, which leaves what users have set. */
    public static ServiceEntry omit(ServiceEntry service) {
        var others = new TreeMap<>(service.settings());
        others.keySet().removeIf(key -> key.startsWith(PREFIX));
        return service.settings(others);
    }

    /** Returns when the specification was last replaced, in milliseconds since the epoch; 0 if it never was. */
    public static long changedMillis(ServiceEntry service) {
        return ReplicasCodec.number(service.settings(), CHANGED);
    }

    public static boolean isRolledBack(ServiceEntry service) {
        return service.settings().containsKey(ROLLED_BACK);
    }

    private static String stamp(Map<String, String> settings) {
        return settings.getOrDefault(CHANGED, "0") + "/"
                + settings.getOrDefault(ServiceKeys.RUN, "").hashCode();
    }

    private static boolean isValid(Map<String, String> settings) {
        return settings.containsKey(STAMP) && stamp(settings).equals(settings.get(STAMP));
    }

    /** Returns a value, or an empty string if it is not set. */
    static String get(Map<String, String> settings, String name) {
        return isValid(settings) ? settings.getOrDefault(PREFIX + name, "") : "";
    }

    /** Sets a value, or removes it if it is empty. */
    static void put(Map<String, String> settings, String name, String value) {
        if (value.equals(get(settings, name))) {
            return;
        }
        if (!isValid(settings)) {
            settings.keySet().removeIf(key -> key.startsWith(PREFIX));
            settings.put(STAMP, stamp(settings));
        }
        settings.compute(PREFIX + name, (_, _) -> value.isEmpty() ? null : value);
    }

    /** Returns a modifiable set of slots, each of which is a slot number or a node ID. */
    public static SortedSet<String> slots(Map<String, String> settings, String name) {
        var slots = new TreeSet<>(SLOT_ORDER);
        for (String word : get(settings, name).split(" ", -1)) {
            int range = word.indexOf(RANGE);
            if (range > 0) {
                int last =
                        Math.min(DesiredTasks.MAX_REPLICAS, Integer.parseInt(word.substring(range + RANGE.length())));
                for (int slot = Math.max(1, Integer.parseInt(word.substring(0, range))); slot <= last; slot++) {
                    slots.add(Integer.toString(slot));
                }
            } else if (!word.isEmpty()) {
                slots.add(word);
            }
        }
        return slots;
    }

    /** Stores a set of slots. Consecutive numbers are written as a range, such as {@code 1..500}. */
    public static void putSlots(Map<String, String> settings, String name, Collection<String> slots) {
        Set<String> sorted = new TreeSet<>(SLOT_ORDER);
        sorted.addAll(slots);
        var words = new ArrayList<String>();
        String first = "";
        String next = "";
        for (String slot : sorted) {
            if (slot.equals(next)) {
                words.set(words.size() - 1, first + RANGE + slot);
            } else {
                words.add(slot);
                first = slot;
            }
            boolean isNumber = slot.length() < 10 && slot.chars().allMatch(Character::isDigit);
            next = isNumber ? Integer.toString(Integer.parseInt(slot) + 1) : "";
        }
        put(settings, name, String.join(" ", words));
    }
}
