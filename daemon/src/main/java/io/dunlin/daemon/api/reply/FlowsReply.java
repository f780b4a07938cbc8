package io.dunlin.daemon.api.reply;

import io.dunlin.node.FlowFilter;
import io.dunlin.node.FlowReport;
import io.dunlin.node.RecentFlow;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The JSON form of a {@link FlowReport}. Times are in ISO 8601 format. */
public record FlowsReply(List<Flow> flows, Map<String, String> missingNodes, List<String> warnings, String since) {
    /** A client accepts 8 MiB, and the JSON of a flow is only slightly longer than its text. */
    private static final int MAX_TEXT_LENGTH = 5 << 20;

    /**
     * The JSON form of a {@link RecentFlow}.
     *
     * @param dropReason the name of the counter, such as {@code unknown-destination}, or an empty string
     */
    public record Flow(
            String node,
            String network,
            Party caller,
            Party target,
            String protocol,
            int port,
            String verdict,
            String dropReason,
            long count,
            long redispatched,
            boolean answered,
            boolean scan,
            String first,
            String last) {
        static Flow of(RecentFlow flow) {
            return new Flow(
                    flow.node(),
                    flow.network(),
                    Party.of(flow.caller()),
                    Party.of(flow.target()),
                    protocolOf(flow),
                    flow.port(),
                    flow.verdict().text(),
                    flow.dropReason()
                            .map(reason ->
                                    reason.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                            .orElse(""),
                    flow.count(),
                    flow.redispatched(),
                    flow.isAnswered(),
                    flow.isScan(),
                    flow.first().toString(),
                    flow.last().toString());
        }
    }

    /** The JSON form of a {@link RecentFlow.Party}. */
    public record Party(String endpoint, String node, List<String> services, String address) {
        static Party of(RecentFlow.Party party) {
            return new Party(
                    party.endpoint(),
                    party.node(),
                    party.services(),
                    party.address().toString());
        }
    }

    public static FlowsReply of(FlowReport report, FlowFilter filter) {
        var flows = new ArrayList<Flow>();
        var warnings = new ArrayList<>(report.warnings());
        int length = 0;
        for (RecentFlow each : report.flows().stream().filter(filter::matches).toList()) {
            Flow flow = Flow.of(each);
            length += flow.toString().length();
            if (length > MAX_TEXT_LENGTH) {
                warnings.add("only the latest " + flows.size() + " flows are listed: use a filter to see the others");
                break;
            }
            flows.add(flow);
        }
        return new FlowsReply(
                flows, report.missingNodes(), warnings, report.since().toString());
    }

    /** Returns {@code tcp}, {@code udp} or {@code sctp}. */
    public static String protocolOf(RecentFlow flow) {
        return switch (flow.protocol()) {
            case IpProtocol.TCP -> "tcp";
            case IpProtocol.UDP -> "udp";
            default -> "sctp";
        };
    }
}
