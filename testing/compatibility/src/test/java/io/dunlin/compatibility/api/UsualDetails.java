package io.dunlin.compatibility.api;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The details that an {@link ApiListing} implies unless it lists others: a member is public, a method is not static and
 * throws no checked exception, and nothing is generic. A usual detail that is absent without a replacement is listed
 * after "not: ". The baseline depends on these rules.
 */
final class UsualDetails {
    private static final String NOT = "not: ";
    private static final String OBJECT = "is a java.lang.Object";

    private UsualDetails() {}

    /** Returns what a listing must say about a type or member with these details. */
    static Set<String> omit(Fact entry, Set<String> details) {
        var listed = new TreeSet<>(details);
        listed.removeAll(implied(entry, Set.of()));
        for (String detail : implied(entry, listed)) {
            if (!details.contains(detail)) {
                listed.add(NOT + detail);
            }
        }
        return listed;
    }

    /** Reverses {@link #omit}. */
    static Set<String> restore(Fact entry, Set<String> listed) {
        var details = new TreeSet<>(listed);
        details.addAll(implied(entry, listed));
        details.removeIf(detail -> detail.startsWith(NOT) || listed.contains(NOT + detail));
        return details;
    }

    private static Set<String> implied(Fact entry, Set<String> listed) {
        String member = entry.member();
        if (member.isEmpty()) {
            if (entry.type().startsWith("module ")) {
                return Set.of();
            }
            return has(listed, "has type parameters ", "") ? Set.of(OBJECT) : Set.of(OBJECT, "has type parameters ");
        }
        var implied = new TreeSet<>(Set.of("is public"));
        if (member.startsWith("field ")) {
            return Collections.unmodifiableSet(implied);
        }
        if (!has(listed, "throws ", "")) {
            implied.add("throws ");
        }
        String arguments = member.substring(member.indexOf('('), member.indexOf(')') + 1);
        if (member.startsWith("new(")) {
            if (!has(listed, "takes ", ")")) {
                implied.add("takes " + arguments);
            }
            return Collections.unmodifiableSet(implied);
        }
        if (!listed.contains("is static")) {
            implied.add("is no static method");
        }
        if (!has(listed, "is ", ")")) {
            implied.add("is " + member.substring(member.lastIndexOf(' ') + 1) + " " + arguments);
        }
        return Collections.unmodifiableSet(implied);
    }

    private static boolean has(Set<String> listed, String prefix, String suffix) {
        return listed.stream().anyMatch(detail -> detail.startsWith(prefix) && detail.endsWith(suffix));
    }
}
