package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The events that a member reported, in order. Waiting is event-driven, never a fixed sleep. */
final class EventLog {
    private final String member;
    private final List<String> events = new ArrayList<>();

    EventLog(String member) {
        this.member = member;
    }

    synchronized void add(String event) {
        events.add(event);
        notifyAll();
    }

    /** Returns the first matching event, waiting up to {@code timeout} if there is none yet. */
    synchronized String await(String what, Duration timeout, Predicate<String> filter) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        int seen = 0;
        while (true) {
            for (; seen < events.size(); seen++) {
                if (filter.test(events.get(seen))) {
                    return events.get(seen);
                }
            }
            long left = (deadline - System.nanoTime()) / 1_000_000;
            assertThat(left)
                    .as("%s: no %s within %s; it told: %s", member, what, timeout, events)
                    .isPositive();
            wait(left);
        }
    }

    /** Returns the matching events so far. */
    synchronized List<String> all(Predicate<String> filter) {
        return events.stream().filter(filter).toList();
    }
}
