package io.dunlin.node.state.addresses;

import java.util.HashMap;
import java.util.Map;

/** A set of addresses in which each stays until it has been removed as often as it was added. Not thread-safe. */
final class Tally {
    private final Map<Long, Integer> repeats = new HashMap<>();
    private AddressSet all = AddressSet.EMPTY;

    AddressSet all() {
        return all;
    }

    void add(AddressSet added) {
        added.numbers().filter(all::contains).forEach(number -> repeats.merge(number, 1, Integer::sum));
        all = all.plus(added);
    }

    void remove(AddressSet removed) {
        removed.numbers().forEach(number -> {
            if (repeats.containsKey(number)) {
                repeats.compute(number, (_, count) -> count == 1 ? null : count - 1);
            } else {
                all = all.minus(AddressSet.of(number));
            }
        });
    }
}
