package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The events that a member reported, in order. Waiting is event-driven, never a fixed sleep. */
final class EventLog {
    private final String whose;
    private final List<String> events = new ArrayList<>();

    EventLog(String whose) {
        this.whose = whose;
    }

    synchronized void add(String event) {
        events.add(event);
        notifyAll();
    }

    /** Returns the first matching event, waiting up to {@code patience} if there is none yet. */
    synchronized String await(String what, Duration patience, Predicate<String> isSuch) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        int seen = 0;
        while (true) {
            for (; seen < events.size(); seen++) {
                if (isSuch.test(events.get(seen))) {
                    return events.get(seen);
                }
            }
            long left = (deadline - System.nanoTime()) / 1_000_000;
            assertThat(left)
                    .as("%s: no %s within %s; it told: %s", whose, what, patience, events)
                    .isPositive();
            wait(left);
        }
    }

    /** Returns the matching events so far. */
    synchronized List<String> all(Predicate<String> isSuch) {
        return events.stream().filter(isSuch).toList();
    }
}
