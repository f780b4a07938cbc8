package io.dunlin.cli.output;

import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.PingReply;
import io.dunlin.daemon.text.PathText;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Follows the replies of one run of {@code ping}, and describes each probe, each change of path and the totals. */
public final class PingTranscript {
    private static final Set<String> DIRECT_KINDS = Set.of("direct", "punched", "local");

    private final Map<String, History> nodes = new TreeMap<>();

    private static final class History {
        final DoubleSummaryStatistics roundTrips = new DoubleSummaryStatistics();
        long sent;
        long answered;

        /** The path of the latest probe that was answered. */
        @Nullable
        PathReply path;
    }

    /** Records a reply, and returns the lines that describe it. */
    public List<String> add(PingReply reply) {
        var lines = new ArrayList<String>();
        if (nodes.isEmpty() && !reply.target().startsWith("node ")) {
            lines.add(reply.target() + " is on "
                    + String.join(
                            ", ",
                            reply.probes().stream().map(PingReply.Probe::node).toList()));
        }
        reply.probes().forEach(probe -> add(probe, lines));
        return lines;
    }

    private void add(PingReply.Probe probe, List<String> lines) {
        History history = nodes.computeIfAbsent(probe.node(), _ -> new History());
        history.sent++;
        PathReply path = probe.path().withoutRoundTrip();
        if (!probe.answered()) {
            lines.add("no reply from " + probe.node() + ": "
                    + (path.equals(PathReply.NONE)
                            ? "there is no path"
                            : "timed out, path " + PathText.withAddress(path)));
            return;
        }
        if (history.path != null && !history.path.equals(path)) {
            lines.add("path to " + probe.node() + " changed from " + PathText.withAddress(history.path) + " to "
                    + PathText.withAddress(path));
        }
        history.path = path;
        history.answered++;
        Double millis = probe.path().roundTripMillis();
        if (millis == null) {
            lines.add(probe.node() + " is this node");
        } else {
            history.roundTrips.accept(millis);
            lines.add("reply from " + probe.node() + " in " + PathText.roundTrip(millis) + ": "
                    + PathText.withAddress(path));
        }
    }

    /** Returns the totals of each other node. */
    public List<String> summary() {
        var lines = new ArrayList<String>();
        nodes.forEach((name, history) -> {
            DoubleSummaryStatistics times = history.roundTrips;
            String counts = name + ": " + history.answered + " of " + history.sent + " answered";
            if (times.getCount() > 0) {
                lines.add(counts + ", min " + PathText.roundTrip(times.getMin()) + ", average "
                        + PathText.roundTrip(times.getAverage()) + ", max " + PathText.roundTrip(times.getMax()));
            } else if (history.answered == 0) {
                lines.add(counts);
            }
        });
        return lines;
    }

    /** Returns the nodes that have never answered. */
    public List<String> silent() {
        return names(history -> history.answered == 0);
    }

    /** Returns the nodes that have not answered, or whose latest answer came through a relay or over a link. */
    public List<String> notDirect() {
        return names(history -> history.path == null || !DIRECT_KINDS.contains(history.path.kind()));
    }

    private List<String> names(Predicate<History> condition) {
        return nodes.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
