package io.dunlin.swarm.service;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a scheduling step records about a service. It is stored with the service, so it survives a leader change.
 *
 * @param update the status of the latest update; if empty, the stored one is left as it is
 * @param slots the sets of slots to store, each slot as its number or node ID. The other sets are left as they are
 */
public record ServiceProgress(Optional<UpdateProgress> update, Map<SlotSet, Set<String>> slots) {
    /** Orders slot numbers numerically. The node IDs of a global service's slots all have the same length. */
    public static final Comparator<String> SLOT_ORDER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /** The sets of slots that the scheduler remembers. The names are stored, in lower case. */
    public enum SlotSet {
        /** The slots that get no further task: theirs has completed, or may run only once. */
        FINISHED,
        /** The slots whose task has exited with code 0. */
        SUCCEEDED,
        /** The slots whose new task has failed during the current update. */
        FAILED,
        /** All slots of a replicated service, if scaling down has left gaps in their numbers. */
        SLOTS,
        /** The slots that an update or a scale-down has emptied. Their next task does not continue their last one. */
        VACATED
    }

    public ServiceProgress {
        slots = Map.copyOf(slots);
    }
}
