package io.dunlin.cli.output;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.FlowsReply.Flow;
import io.dunlin.daemon.api.reply.FlowsReply.Party;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.text.Table;
import io.dunlin.daemon.text.TaskText;
import io.dunlin.node.FlowVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
                    flow.count() + (flow.redispatched() == 0 ? "" : " (+" + flow.redispatched() + " redispatched)"),
                    ago(flow.last(), now),
                    flow.node());
        }
        return table.lines("");
    }

    /** Returns the suggested commands as a shell script, in which everything else is a comment. */
    public static List<String> suggestions(ServiceMapReply map, Instant now) {
        var lines = new ArrayList<String>();
        lines.add("# Recording started " + ago(map.since(), now) + ". Ping and multicast are not recorded.");
        map.warnings().forEach(warning -> lines.add(comment("Incomplete: " + warning)));
        for (ServiceMapReply.Service service : map.services()) {
            String title = comment(service.network() + "/" + service.name());
            lines.add("");
            boolean isEmpty = service.command().isEmpty() && service.notes().isEmpty();
            lines.add(isEmpty ? title + ": no rules to suggest" : title);
            service.notes().forEach(note -> lines.add(comment(note)));
            if (!service.command().isEmpty()) {
                lines.add(service.command());
            }
        }
        return lines;
    }

    /** An interactive zsh runs pasted comments, and other nodes choose parts of them, so they get no shell syntax. */
    private static String comment(String text) {
        return "# " + text.replaceAll("[^A-Za-z0-9 .,:/_-]", "");
    }

    private static String ago(String time, Instant now) {
        return TaskText.ago(Duration.between(Instant.parse(time), now).toMillis());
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
