package io.dunlin.agent.pod;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.kubernetes.routing.UnencryptedPeers;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.Problem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code status} and the metrics report of a pod. The names of the components are those of the JSON.
 *
 * @param members the number of members that the cluster lists
 * @param paired the peers that have a session
 * @param encryptedConnections the number of outgoing connections that took the overlay
 * @param refusedOutsiders the number of connections and datagrams that a strict pod has refused
 * @param denied the number of attempts that no access rule allowed
 * @param bottlenecks the settings of the pod's node that have slowed its traffic down
 * @param problems the problems as sentences
 * @param problemDetails the same problems, in the form that a node's status has
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record PodStatus(
        String pod,
        String address,
        String mode,
        String cipherEngine,
        int members,
        List<String> paired,
        long encryptedConnections,
        List<UnencryptedPeers.Entry> unencrypted,
        long refusedOutsiders,
        @Nullable String latestRefusal,
        String rules,
        long denied,
        @Nullable String latestDenial,
        List<String> bottlenecks,
        List<String> problems,
        List<Problem> problemDetails) {
    List<String> lines() {
        var lines = new ArrayList<String>();
        lines.add("pod " + pod + " (" + address + ") is " + mode + ", and encrypts with " + cipherEngine);
        lines.add("members: " + members + "; paired with: " + (paired.isEmpty() ? "none" : String.join(", ", paired)));
        lines.add("outgoing encrypted connections: " + encryptedConnections);
        lines.add("rules: " + rules
                + (latestDenial == null ? "" : "; " + denied + " not allowed, the latest from " + latestDenial));
        if (latestRefusal != null) {
            lines.add("refused outsiders: " + refusedOutsiders + ", the latest " + latestRefusal);
        }
        lines.add("unencrypted:" + (unencrypted.isEmpty() ? " nothing" : ""));
        unencrypted.forEach(entry -> lines.add("  " + entry.describe() + " (" + entry.count() + " times, the latest "
                + entry.secondsAgo() + " s ago)"));
        bottlenecks.forEach(each -> lines.add("bottleneck: " + each));
        lines.addAll(health());
        return lines;
    }

    List<String> health() {
        return problems.isEmpty()
                ? List.of("no problems")
                : problems.stream().map("problem: "::concat).toList();
    }

    /** Returns the pod's own metrics, which precede the node's. */
    String metrics(TextFormat format) {
        var text = new StringBuilder();
        String name = counter(text, format, "unencrypted", "Connections and datagrams in clear text.");
        unencrypted.forEach(entry -> text.append(name + "{direction=\"" + entry.direction() + "\",peer=\""
                + entry.peer().replaceAll("[\"\\\\\n]", "_") + "\",address=\"" + entry.address() + "\",reason=\""
                + entry.reason() + "\"} " + entry.count() + "\n"));
        count(text, format, "encrypted_connections", "Outgoing connections on the overlay.", encryptedConnections);
        count(
                text,
                format,
                "refused_outsiders",
                "Connections and datagrams that a strict pod has refused.",
                refusedOutsiders);
        count(text, format, "denied", "Attempts that no access rule allowed.", denied);
        return text.toString();
    }

    private static void count(StringBuilder text, TextFormat format, String subject, String help, long value) {
        String name = counter(text, format, subject, help);
        text.append(name + " " + value + "\n");
    }

    /** Describes a counter, and returns the name of its samples. */
    private static String counter(StringBuilder text, TextFormat format, String subject, String help) {
        String name = "dunlin_pod_" + subject + "_total";
        String family = format == TextFormat.OPENMETRICS ? "dunlin_pod_" + subject : name;
        text.append("# HELP " + family + " " + help + "\n# TYPE " + family + " counter\n");
        return name;
    }
}
