package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the live members that send with a key which this member lacks. The failure detector cannot find them: a member
 * responds with the key of the request, so one that still accepts this member's key passes every join and probe, while
 * nothing that it sends of its own accord arrives.
 */
final class UnreadableMembers {
    /** Members get a new key at slightly different times, and a restarted one has lost its rotating keys. */
    static final Duration REPORT_AFTER = Duration.ofSeconds(15);

    /** How long a report lasts after the latest undecryptable packet. */
    static final Duration REPORT_FOR = Duration.ofMinutes(2);

    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_ADDRESSES = 64;

    private final Clock clock;
    private final MemberTable table;
    private final Observer observer;
    private final Map<InetSocketAddress, Source> sources = new LinkedHashMap<>();
    private boolean isReviewScheduled;
    private volatile List<String> reports = List.of();

    private static final class Source {
        final long firstNanos;
        long lastNanos;

        @Nullable
        String report;

        Source(long firstNanos) {
            this.firstNanos = firstNanos;
        }
    }

    UnreadableMembers(Clock clock, MemberTable table, Observer observer) {
        this.clock = clock;
        this.table = table;
        this.observer = observer;
    }

    /** Notes a packet that no key decrypts. The members are searched later, because anybody can send a flood of those. */
    void undecryptable(InetSocketAddress from) {
        Source source = sources.get(from);
        if (source == null && sources.size() < MAX_ADDRESSES) {
            source = new Source(clock.nanoTime());
            sources.put(from, source);
        }
        if (source != null) {
            source.lastNanos = clock.nanoTime();
            scheduleReview();
        }
    }

    /** Notes a probe, whose key its sender has chosen. */
    void pingedFrom(InetSocketAddress from) {
        if (!sources.isEmpty()) {
            sources.remove(from);
        }
    }

    private void scheduleReview() {
        if (!isReviewScheduled) {
            clock.schedule(REVIEW_INTERVAL.toNanos(), this::review);
            isReviewScheduled = true;
        }
    }

    private void review() {
        isReviewScheduled = false;
        var names = new HashMap<InetSocketAddress, String>();
        for (NodeState member : table.states()) {
            if (MemberTable.isLive(member) && sources.containsKey(member.address())) {
                names.put(member.address(), member.name());
            }
        }
        sources.keySet().retainAll(names.keySet());
        sources.values().removeIf(source -> clock.nanoTime() - source.lastNanos >= REPORT_FOR.toNanos());
        sources.forEach((address, source) -> {
            if (source.report == null && source.lastNanos - source.firstNanos >= REPORT_AFTER.toNanos()) {
                source.report = "node " + names.get(address) + " sends with a gossip key that this node lacks, so its"
                        + " state does not arrive: give both the same key file";
                observer.unreadable(source.report);
            }
        });
        reports = sources.values().stream()
                .flatMap(source -> Stream.ofNullable(source.report))
                .toList();
        if (!sources.isEmpty()) {
            scheduleReview();
        }
    }

    /** Returns one sentence for each member. Thread-safe. */
    List<String> reports() {
        return reports;
    }
}
