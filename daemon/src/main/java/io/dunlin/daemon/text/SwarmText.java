package io.dunlin.daemon.text;

import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.daemon.api.reply.TokensReply;
import io.dunlin.node.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** Formats the nodes, tokens and secrets of a swarm. */
public final class SwarmText {
    private SwarmText() {}

    /** Formats the nodes as a table with the column layout of {@code docker node ls}. The column NOTES is added if a node is
     * temporary or outbound-only, or has reported problems.
     */
    public static List<String> nodes(NodesReply reply) {
        boolean hasNotes =
                reply.nodes().stream().anyMatch(node -> !notes(node, reply).isEmpty());
        var table = hasNotes
                ? new Table("ID", "HOSTNAME", "STATUS", "AVAILABILITY", "MANAGER STATUS", "VERSION", "NOTES")
                : new Table("ID", "HOSTNAME", "STATUS", "AVAILABILITY", "MANAGER STATUS", "VERSION");
        for (NodesReply.Node node : reply.nodes()) {
            table.row(
                    node.id() + (node.isSelf() ? " *" : ""),
                    node.name(),
                    capitalize(node.status()),
                    capitalize(node.availability()),
                    capitalize(node.managerStatus()),
                    node.version(),
                    notes(node, reply));
        }
        return table.lines("");
    }

    private static String notes(NodesReply.Node node, NodesReply reply) {
        var notes = new ArrayList<String>();
        if (node.isTemporary()) {
            notes.add("temporary");
        }
        if (node.isOutboundOnly()) {
            notes.add("outbound-only");
        }
        long problems = Objects.requireNonNullElse(reply.problems(), List.<Problem>of()).stream()
                .filter(each -> (each.subject() + ": ").startsWith("node " + node.name() + ": "))
                .count();
        if (problems > 0 && node.status().equals("ready")) {
            notes.add(problems == 1 ? "1 problem" : problems + " problems");
        }
        return String.join(", ", notes);
    }

    private static String capitalize(String word) {
        return word.isEmpty() ? word : Character.toUpperCase(word.charAt(0)) + word.substring(1);
    }

    /** Returns one line for each problem in the manager's health report. */
    public static List<String> warnings(NodesReply reply) {
        List<Problem> problems = Objects.requireNonNullElse(reply.problems(), List.of());
        return problems.stream()
                .map(each -> "warning: " + each.subject() + ": " + each.detail())
                .toList();
    }

    /** Returns the lines that {@code node inspect} prints. */
    public static List<String> details(NodesReply.Node node) {
        var lines = new ArrayList<>(List.of(
                "node " + node.name() + " (" + node.id() + ")" + (node.isSelf() ? ", this node" : ""),
                "  " + node.status() + ", " + node.availability() + ", " + node.role()
                        + (node.managerStatus().isEmpty()
                                ? ""
                                : " (" + node.managerStatus() + ", " + node.address() + ")"),
                "  since " + node.since(),
                "  labels: " + (node.labels().isEmpty() ? "none" : node.labels())));
        if (node.isTemporary()) {
            lines.add("  temporary: it runs no tasks, and is removed when its program ends");
        }
        if (node.isOutboundOnly()) {
            lines.add("  outbound-only: it is behind NAT or a firewall, so it cannot be a manager");
        }
        if (!node.hostname().isEmpty()) {
            lines.add("  host name: " + node.hostname());
        }
        if (!node.os().isEmpty()) {
            lines.add("  platform: " + node.os() + "/" + node.architecture());
        }
        if (!node.version().isEmpty()) {
            lines.add("  version: " + node.version());
        }
        if (!node.engineLabels().isEmpty()) {
            lines.add("  engine labels: " + new TreeMap<>(node.engineLabels()));
        }
        return lines;
    }

    public static List<String> tokens(TokensReply reply) {
        var table = new Table(
                "ID", "NAME", "NETWORKS", "SERVICES", "ENDPOINT NAMES", "LABELS", "NODES", "EXPIRES", "STATUS");
        for (TokensReply.Token token : reply.tokens()) {
            table.row(
                    token.id(),
                    token.name(),
                    String.join(",", token.networks()),
                    String.join(",", token.services()),
                    String.join(",", token.endpointNames()),
                    String.join(",", labels(token)),
                    String.valueOf(token.nodes().size()),
                    token.expires(),
                    token.isSuperseded() ? "Superseded" : "Active");
        }
        return table.lines("");
    }

    public static List<String> token(TokensReply.Token token) {
        var lines = new ArrayList<>(List.of(
                "token " + token.name() + " (" + token.id() + ")",
                "  created " + token.created() + ", expires " + token.expires(),
                "  networks: " + listOrNone(token.networks()),
                "  services: " + listOrNone(token.services()),
                "  labels: " + listOrNone(labels(token)),
                "  reserved names: " + listOrNone(token.endpointNames()),
                "  nodes: " + listOrNone(token.nodes())));
        if (token.isSuperseded()) {
            lines.add("  superseded: the root CA has been rotated, so it admits no more nodes");
        }
        return lines;
    }

    private static List<String> labels(TokensReply.Token token) {
        return new TreeMap<>(token.labels())
                .entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .toList();
    }

    static String listOrNone(List<String> values) {
        return values.isEmpty() ? "none" : String.join(", ", values);
    }

    public static List<String> secrets(SecretsReply reply) {
        var table = new Table("ID", "NAME", "CREATED");
        reply.secrets().forEach(secret -> table.row(secret.id(), secret.name(), secret.created()));
        return table.lines("");
    }
}
