package io.dunlin.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.daemon.api.reply.EngineApiReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes which node features this host supports. The record component names are the JSON keys of {@code info
 * --format json}, so scripts depend on them.
 *
 * @param encryption the available encryption engines; a node uses the first
 * @param missing maps the name of each unavailable encryption engine to the reason
 * @param engineApi the Engine API socket of the running node, or null if no node answers or it predates that API
 */
record HostInfo(
        String version,
        String java,
        String system,
        String socket,
        List<String> encryption,
        Map<String, String> missing,
        String devices,
        String privileges,
        String controlSockets,
        List<Interface> interfaces,
        SwarmInfo swarm,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable EngineApiReply engineApi) {
    /** A network interface with at least one address. */
    record Interface(String name, int mtu, List<String> addresses) {}

    /** Returns the human-readable form. */
    List<String> lines() {
        var lines = new ArrayList<String>();
        lines.add(row("version", version));
        lines.add(row("Java", java));
        lines.add(row("system", system));
        lines.add(row("socket", socket));
        String others = String.join(", ", encryption.subList(1, encryption.size()));
        lines.add(row("AES-GCM", encryption.getFirst() + (others.isEmpty() ? "" : "; also " + others)));
        missing.forEach((engine, why) -> lines.add(row("", "no " + engine + ": " + why)));
        lines.add(row("TUN devices", devices));
        lines.add(row("privileges", privileges));
        lines.add(row("control sockets", controlSockets));
        interfaces.forEach(each -> lines.add(
                row("interface", each.name() + ", MTU " + each.mtu() + ": " + String.join(", ", each.addresses()))));
        if (engineApi != null) {
            String path = engineApi.socket();
            lines.add(row("Engine API", path != null ? "unix://" + path : "no: " + engineApi.reason()));
        }
        List<String> membership = swarm.lines();
        lines.add(row("swarm", membership.getFirst()));
        membership.stream().skip(1).forEach(line -> lines.add(row("", line)));
        return lines;
    }

    private static String row(String what, String value) {
        return String.format("%-16s %s", what, value);
    }
}
