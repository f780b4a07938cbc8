package io.dunlin.cli.output;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.FlowsReply.Flow;
import io.dunlin.daemon.api.reply.FlowsReply.Party;
import io.dunlin.node.FlowVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Formats recent flows. */
public final class FlowText {
    private FlowText() {}

    public static List<String> table(FlowsReply reply, Instant now) {
        var table = new Table("NETWORK", "CALLER", "TARGET", "PORT", "VERDICT", "CALLS", "LAST", "NODE");
        for (Flow flow : reply.flows()) {
            table.row(
                    flow.network(),
                    flow.caller().endpoint().isEmpty()
                            ? "outside (" + flow.caller().address() + ")"
                            : name(flow.caller()),
                    name(flow.target()),
                    (flow.port() == 0 ? "many" : String.valueOf(flow.port())) + "/" + flow.protocol(),
                    verdict(flow),
                    String.valueOf(flow.count()),
                    TaskText.ago(
                            Duration.between(Instant.parse(flow.last()), now).toMillis()),
                    flow.node());
        }
        return table.lines("");
    }

    private static String name(Party party) {
        String services = String.join(", ", party.services());
        if (party.endpoint().isEmpty()) {
            return services.isEmpty() ? party.address() : services + " (virtual IP)";
        }
        return party.endpoint() + (services.isEmpty() ? "" : " (" + services + ")");
    }

    private static String verdict(Flow flow) {
        boolean isDropped = flow.verdict().equals(FlowVerdict.DROPPED.text());
        boolean isSilent = flow.dropReason().isEmpty() && !flow.answered();
        return flow.verdict()
                + (isDropped ? " (" + flow.dropReason() + ")" : "")
                + (isSilent ? ", no answer" : "")
                + (flow.scan() ? ", scan" : "");
    }
}
