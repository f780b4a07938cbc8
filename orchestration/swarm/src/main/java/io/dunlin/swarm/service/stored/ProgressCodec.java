package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.Trait.BOOKKEEPING;
import static io.dunlin.cluster.state.ServiceKeys.declare;
import static io.dunlin.swarm.service.ServiceProgress.SLOT_ORDER;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.swarm.UpdateStatus;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.service.ServiceProgress;
import io.dunlin.swarm.service.ServiceProgress.SlotSet;
import io.dunlin.swarm.service.UpdateProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Converts the {@linkplain ServiceProgress scheduler's progress} to and from its stored form.
 *
 * <p>A stored service may have the progress of a specification that has been replaced. These settings therefore
 * carry a stamp of the specification that they describe, and are ignored if it does not match.
 */
public final class ProgressCodec {
    private static final String PREFIX = declare("renewal.progress.", BOOKKEEPING);
    private static final String STAMP = PREFIX + "of";
    private static final String STATE = PREFIX + "state";
    private static final String MESSAGE = PREFIX + "message";
    private static final String STARTED = PREFIX + "startedMillis";
    private static final String COMPLETED = PREFIX + "completedMillis";

    /** The keys that describe the slots rather than the specification, and therefore outlive it. */
    private static final Set<String> KEPT = Set.of(STAMP, key(SlotSet.SLOTS), key(SlotSet.VACATED));

    private static final String CHANGED = declare("run.changedMillis", BOOKKEEPING);

    /** Marks a specification that a rollback has restored. It is never rolled back automatically. */
    private static final String ROLLED_BACK = declare("renewal.wentBack", BOOKKEEPING);

    private static final String RANGE = "..";

    private ProgressCodec() {}

    /** Returns the status of the update; empty if the latest change replaced no tasks, or the status is unreadable. */
    public static Optional<UpdateProgress> update(ServiceEntry service) {
        return update(service.settings());
    }

    private static Optional<UpdateProgress> update(Map<String, String> settings) {
        String name = get(settings, STATE);
        return Stream.of(UpdateStatus.State.values())
                .filter(state -> state.name().equals(name))
                .findFirst()
                .map(state -> new UpdateProgress(
                        state, get(settings, MESSAGE), time(settings, STARTED), time(settings, COMPLETED)));
    }

    private static long time(Map<String, String> settings, String key) {
        String text = get(settings, key);
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    /** Returns a modifiable copy of a set of slots. */
    public static SortedSet<String> slots(ServiceEntry service, SlotSet set) {
        var slots = new TreeSet<>(SLOT_ORDER);
        for (String word : get(service.settings(), key(set)).split(" ", -1)) {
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

    /** Returns when the specification was last replaced, in milliseconds since the epoch; 0 if it never was. */
    public static long changedMillis(ServiceEntry service) {
        return ReplicasCodec.number(service.settings(), CHANGED);
    }

    public static boolean isRolledBack(ServiceEntry service) {
        return service.settings().containsKey(ROLLED_BACK);
    }

    /** Returns a service without its progress, which leaves what users have set. */
    public static ServiceEntry omit(ServiceEntry service) {
        var others = new TreeMap<>(service.settings());
        others.keySet().removeIf(key -> key.startsWith(PREFIX));
        return service.settings(others);
    }

    /** Returns a service with the progress of a scheduling step. */
    public static ServiceEntry with(ServiceEntry service, ServiceProgress progress) {
        var settings = new TreeMap<>(service.settings());
        if (!progress.update().equals(update(service))) {
            progress.update().ifPresent(update -> write(settings, update));
        }
        progress.slots().forEach((set, slots) -> put(settings, key(set), text(slots)));
        return settings.equals(service.settings()) ? service : service.settings(settings);
    }

    /** Writes consecutive numbers as a range, such as {@code 1..500}. */
    private static String text(Set<String> slots) {
        var words = new ArrayList<String>();
        String first = "";
        String next = "";
        for (String slot : slots.stream().sorted(SLOT_ORDER).toList()) {
            if (slot.equals(next)) {
                words.set(words.size() - 1, first + RANGE + slot);
            } else {
                words.add(slot);
                first = slot;
            }
            boolean isNumber = slot.length() < 10 && slot.chars().allMatch(Character::isDigit);
            next = isNumber ? Integer.toString(Integer.parseInt(slot) + 1) : "";
        }
        return String.join(" ", words);
    }

    /** Forgets the progress of the previous specification, after an update or a rollback has replaced it. */
    static void reset(Map<String, String> settings, UpdateProgress update) {
        settings.keySet().removeIf(key -> key.startsWith(PREFIX) && !KEPT.contains(key));
        settings.put(CHANGED, Long.toString(update.startedMillis()));
        ReplicasCodec.flag(settings, ROLLED_BACK, update.isRollback());
        settings.replace(STAMP, stamp(settings));
    }

    /** Begins an update with no failures. A job has no rolling updates: it starts over. */
    static void begin(Map<String, String> settings, UpdateProgress update) {
        if (!settings.containsKey(ServiceKeys.JOB)) {
            restart(settings, update);
        }
    }

    /** Resumes a paused update with a new failure count, or removes the status of a completed one. */
    static void resume(Map<String, String> settings, long nowMillis) {
        update(settings).ifPresent(update -> {
            if (update.isCompleted()) {
                List.of(STATE, MESSAGE, STARTED, COMPLETED, key(SlotSet.FAILED)).forEach(key -> put(settings, key, ""));
            } else if (update.isPaused()) {
                restart(settings, UpdateProgress.begin(update.isRollback(), nowMillis));
            }
        });
    }

    private static void restart(Map<String, String> settings, UpdateProgress update) {
        put(settings, key(SlotSet.FAILED), "");
        write(settings, update);
    }

    /** Forgets all slots, after a change between slot numbers and node IDs. */
    static void forgetSlots(Map<String, String> settings) {
        Stream.of(SlotSet.values()).forEach(set -> put(settings, key(set), ""));
    }

    private static void write(Map<String, String> settings, UpdateProgress update) {
        put(settings, STATE, update.state().name());
        put(settings, MESSAGE, update.message());
        put(settings, STARTED, Long.toString(update.startedMillis()));
        put(settings, COMPLETED, update.completedMillis() == 0 ? "" : Long.toString(update.completedMillis()));
    }

    private static String key(SlotSet set) {
        return PREFIX + set.name().toLowerCase(Locale.ROOT);
    }

    private static String stamp(Map<String, String> settings) {
        return settings.getOrDefault(CHANGED, "0") + "/"
                + settings.getOrDefault(ServiceKeys.RUN, "").hashCode();
    }

    private static boolean isValid(Map<String, String> settings) {
        return settings.containsKey(STAMP) && stamp(settings).equals(settings.get(STAMP));
    }

    /** Returns a value, or an empty string if it is not set. */
    private static String get(Map<String, String> settings, String key) {
        return isValid(settings) ? settings.getOrDefault(key, "") : "";
    }

    /** Sets a value, or removes it if it is empty. */
    private static void put(Map<String, String> settings, String key, String value) {
        if (value.equals(get(settings, key))) {
            return;
        }
        if (!isValid(settings)) {
            settings.keySet().removeIf(each -> each.startsWith(PREFIX));
            settings.put(STAMP, stamp(settings));
        }
        settings.compute(key, (_, _) -> value.isEmpty() ? null : value);
    }
}
