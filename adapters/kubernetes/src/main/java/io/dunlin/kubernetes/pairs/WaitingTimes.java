package io.dunlin.kubernetes.pairs;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * How long connections have waited for each port of one peer since it last gave an answer. A peer that is short of memory or
 * descriptors can pass one step of the pairing and stall at the next, so no single timeout covers that. Not thread-safe.
 */
final class WaitingTimes {
    /** A longer time between two questions is a pause of this JVM, or one without calls, and counts only this much. */
    private static final Duration LONGEST_GAP = Duration.ofSeconds(2);

    private static final int MAX_PORTS = 64;

    private record Wait(long total, long askedAt) {}

    private final Map<Integer, Wait> waits = new HashMap<>();

    /** Notes the answer for a connection, and returns it with {@link Answer.Waiting#isLasting} set. */
    Answer track(int port, Answer answer, long now) {
        if (!(answer instanceof Answer.Waiting waiting)) {
            waits.remove(port);
            return answer;
        }
        Wait before = waits.get(port);
        long total = before == null ? 0 : before.total() + Math.min(now - before.askedAt(), LONGEST_GAP.toNanos());
        if (before != null || waits.size() < MAX_PORTS) {
            waits.put(port, new Wait(total, now));
        }
        return new Answer.Waiting(waiting.isOverdue(), total >= Destination.SLOWNESS.toNanos());
    }

    void clear() {
        waits.clear();
    }
}
