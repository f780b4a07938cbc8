package io.dunlin.gossip;

import io.dunlin.gossip.transport.Clock;
import io.dunlin.gossip.transport.HostPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reports the addresses of seeds and former members at which a member of another cluster has responded. */
final class Strangers {
    /** Members that start together may lack evidence of each other for a moment. */
    private static final Duration REPORT_AFTER = Duration.ofSeconds(5);

    /** How long a report lasts after the latest response. */
    static final Duration REPORT_FOR = Duration.ofMinutes(5);

    private static final int MAX_ADDRESSES = 64;

    private final Clock clock;
    private final Observer observer;
    private final Map<InetSocketAddress, Stranger> strangers = new LinkedHashMap<>();
    private volatile List<String> reports = List.of();

    private static final class Stranger {
        final String report;
        long metNanos;
        boolean isReported;

        Stranger(String report) {
            this.report = report;
        }
    }

    Strangers(Clock clock, Observer observer) {
        this.clock = clock;
        this.observer = observer;
    }

    void met(InetSocketAddress address, String why) {
        if (!strangers.containsKey(address) && strangers.size() < MAX_ADDRESSES) {
            var added = new Stranger(
                    "the node at " + HostPort.text(address) + " belongs to another cluster, and is skipped: " + why);
            strangers.put(address, added);
            clock.schedule(REPORT_AFTER.toNanos(), () -> review(address, added));
        }
        Stranger stranger = strangers.get(address);
        if (stranger != null) {
            stranger.metNanos = clock.nanoTime();
        }
    }

    private void review(InetSocketAddress address, Stranger stranger) {
        if (!stranger.equals(strangers.get(address))) {
            return;
        }
        long left = stranger.metNanos + REPORT_FOR.toNanos() - clock.nanoTime();
        if (left <= 0) {
            clear(address);
            return;
        }
        clock.schedule(left, () -> review(address, stranger));
        if (!stranger.isReported) {
            stranger.isReported = true;
            publish();
            observer.skipped(stranger.report);
        }
    }

    void clear(InetSocketAddress address) {
        if (strangers.remove(address) != null) {
            publish();
        }
    }

    boolean isReported(InetSocketAddress address) {
        Stranger stranger = strangers.get(address);
        return stranger != null && stranger.isReported;
    }

    private void publish() {
        reports = strangers.values().stream()
                .filter(each -> each.isReported)
                .map(each -> each.report)
                .toList();
    }

    /** Returns one sentence for each address. Thread-safe. */
    List<String> reports() {
        return reports;
    }
}
