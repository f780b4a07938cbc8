package io.dunlin.gossip;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.Clock;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reports the addresses of seeds and former members at which a member of another cluster has responded. */
final class ForeignNodes {
    /** Members that start together may lack evidence of each other for a moment. */
    private static final Duration REPORT_AFTER = Duration.ofSeconds(5);

    /** How long a report lasts after the latest response. */
    static final Duration REPORT_FOR = Duration.ofMinutes(5);

    private static final int MAX_ADDRESSES = 64;

    private final Clock clock;
    private final Observer observer;
    private final Map<InetSocketAddress, ForeignNode> foreignNodes = new LinkedHashMap<>();
    private volatile List<String> reports = List.of();

    private static final class ForeignNode {
        final String report;
        long metNanos;
        boolean isReported;

        ForeignNode(String report) {
            this.report = report;
        }
    }

    ForeignNodes(Clock clock, Observer observer) {
        this.clock = clock;
        this.observer = observer;
    }

    void met(InetSocketAddress address, String why) {
        if (!foreignNodes.containsKey(address) && foreignNodes.size() < MAX_ADDRESSES) {
            var added = new ForeignNode(
                    "the node at " + HostPort.text(address) + " belongs to another cluster, and is skipped: " + why);
            foreignNodes.put(address, added);
            clock.schedule(REPORT_AFTER.toNanos(), () -> review(address, added));
        }
        ForeignNode foreignNode = foreignNodes.get(address);
        if (foreignNode != null) {
            foreignNode.metNanos = clock.nanoTime();
        }
    }

    private void review(InetSocketAddress address, ForeignNode foreignNode) {
        if (!foreignNode.equals(foreignNodes.get(address))) {
            return;
        }
        long left = foreignNode.metNanos + REPORT_FOR.toNanos() - clock.nanoTime();
        if (left <= 0) {
            clear(address);
            return;
        }
        clock.schedule(left, () -> review(address, foreignNode));
        if (!foreignNode.isReported) {
            foreignNode.isReported = true;
            publish();
            observer.skipped(foreignNode.report);
        }
    }

    void clear(InetSocketAddress address) {
        if (foreignNodes.remove(address) != null) {
            publish();
        }
    }

    boolean isReported(InetSocketAddress address) {
        ForeignNode foreignNode = foreignNodes.get(address);
        return foreignNode != null && foreignNode.isReported;
    }

    private void publish() {
        reports = foreignNodes.values().stream()
                .filter(each -> each.isReported)
                .map(each -> each.report)
                .toList();
    }

    /** Returns one sentence for each address. Thread-safe. */
    List<String> reports() {
        return reports;
    }
}
