package io.dunlin.compatibility.api;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Compares two versions of the library, and finds the changes that break programs written against the earlier one. */
final class ApiChanges {
    private ApiChanges() {}

    /**
     * Returns one line for each breaking change. The list is empty if the versions are source and binary compatible.
     */
    static List<String> between(ApiSurface before, ApiSurface after) {
        var changes = new ArrayList<String>();
        for (Fact promised : new TreeSet<>(before.promises())) {
            // The members of a removed type are not reported individually.
            boolean isImplied = !after.offers().contains(promised.general()) && !promised.equals(promised.general());
            if (!after.offers().contains(promised) && !isImplied) {
                changes.add("gone: " + promised);
            }
        }
        after.demands().stream()
                .filter(demand -> before.offers().contains(demand.premise()))
                .filter(demand -> !before.demands().contains(demand))
                .map(Demand::fact)
                .sorted()
                .forEach(fact -> changes.add("new: " + fact));
        return changes;
    }
}
