package io.dunlin.interop.services;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.services.Caller.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the calls on kernel sockets with those under the agent, event by event. It ignores how long they took. */
final class Verdict {
    private final Map<Kind, Tally> kernel = new EnumMap<>(Kind.class);
    private final Map<Kind, Tally> agent = new EnumMap<>(Kind.class);
    private final List<String> faults = new ArrayList<>();

    /** Adds the calls that a member has made since its last report to the current event. */
    void collect(Twins member) {
        member.send("report");
        read(member.kernel(), kernel);
        read(member.agent(), agent);
    }

    private static void read(Child jvm, Map<Kind, Tally> tallies) {
        var fields = List.of(jvm.awaitValue(Member.DONE).split("\t", -1)).iterator();
        for (Kind kind : Kind.values()) {
            tallies.merge(kind, Tally.decode(fields.next()), Tally::plus);
        }
    }

    /** Ends an event, in which calls of the required kinds must have succeeded on both sides, and returns its totals. */
    String judge(String event, Set<Kind> required) {
        for (Kind kind : Kind.values()) {
            Tally expected = kernel.getOrDefault(kind, Tally.NONE);
            Tally actual = agent.getOrDefault(kind, Tally.NONE);
            boolean isVacuous = required.contains(kind) && (expected.succeeded() == 0 || actual.succeeded() == 0);
            if (isVacuous || actual.failed() > expected.failed()) {
                faults.add(event + ", " + kind + ": " + describe(expected, actual));
            }
        }
        String totals = describe(total(kernel), total(agent));
        kernel.clear();
        agent.clear();
        return totals;
    }

    List<String> faults() {
        return List.copyOf(faults);
    }

    private static Tally total(Map<Kind, Tally> tallies) {
        return tallies.values().stream().reduce(Tally.NONE, Tally::plus);
    }

    private static String describe(Tally expected, Tally actual) {
        return "kernel " + expected + "; agent " + actual;
    }
}
