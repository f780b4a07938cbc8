package io.dunlin.daemon.text;

import io.dunlin.daemon.api.reply.NetcheckReply;
import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.ReachabilityReply;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Formats paths and reachability for {@code status}, {@code ping} and {@code netcheck}. */
public final class PathText {
    private static final int MAX_LINKS = 10;

    private PathText() {}

    /** Returns the kind of a path, such as {@code punched} or {@code relayed by host1}. */
    public static String kind(PathReply path) {
        return path.relay() == null ? path.kind() : path.kind() + " by " + path.relay();
    }

    /** Returns the kind of a path, followed by the address of its first hop. */
    public static String withAddress(PathReply path) {
        return kind(path) + (path.address() == null ? "" : " (" + path.address() + ")");
    }

    /** Formats a round-trip time without a space, so that it is one column. Returns an empty string for null. */
    public static String roundTrip(@Nullable Double millis) {
        return millis == null
                ? ""
                : String.format(Locale.ROOT, millis < 10 ? "%.2fms" : millis < 100 ? "%.1fms" : "%.0fms", millis);
    }

    /** Returns a node's reachability in one line. */
    public static String summary(ReachabilityReply node) {
        return node.state()
                + (node.observedAddress() == null ? "" : ", seen as " + node.observedAddress())
                + (node.state().equals("outbound-only") ? ", home nodes: " + SwarmText.listOrNone(node.homes()) : "");
    }

    public static List<String> report(NetcheckReply check) {
        ReachabilityReply node = check.reachability();
        var lines = new ArrayList<String>();
        lines.add("node " + check.node() + " " + meaning(node.state()));
        for (ReachabilityReply.Port port : node.ports()) {
            add(
                    lines,
                    port.purpose() + " " + port.port() + "/" + port.protocol(),
                    port.open() ? "can be dialed" : "cannot be dialed");
        }
        add(lines, "observed address", Objects.requireNonNullElse(node.observedAddress(), "unknown"));
        if (!node.mappedAddresses().isEmpty()) {
            add(lines, "data path seen as", SwarmText.listOrNone(node.mappedAddresses()));
        }
        boolean isOutboundOnly = node.state().equals("outbound-only");
        if (isOutboundOnly
                || !node.nat().equals("unknown")) { // Only a node that uses paths through NAT learns its type.
            add(lines, "NAT", nat(node));
        }
        add(lines, "UDP", check.udp() == null ? "unknown" : check.udp() ? "works" : "blocked");
        if (isOutboundOnly) {
            add(lines, "home nodes", SwarmText.listOrNone(node.homes()));
        }
        addLinks(lines, node.links());
        add(lines, "TLS port", Objects.requireNonNullElse(check.tlsListen(), "none"));
        add(lines, "proxy", Objects.requireNonNullElse(check.proxy(), "none"));
        add(lines, "relaying", relay(check.relay()));
        for (NetcheckReply.Finding finding : check.findings()) {
            lines.add((finding.fault() ? "fault: " : "note: ") + finding.what());
            lines.add("  remedy: " + finding.remedy());
        }
        return lines;
    }

    private static void addLinks(List<String> lines, List<ReachabilityReply.Link> links) {
        if (links.isEmpty()) {
            add(lines, "links", "none");
        }
        links.stream()
                .limit(MAX_LINKS)
                .forEach(link -> add(lines, "link", link.peer() + ", " + link.transport() + ", " + link.address()));
        if (links.size() > MAX_LINKS) {
            lines.add("  and " + (links.size() - MAX_LINKS) + " more links (use --json to list all)");
        }
    }

    private static void add(List<String> lines, String label, String value) {
        lines.add(String.format(Locale.ROOT, "  %-21s %s", label + ":", value));
    }

    private static String meaning(String state) {
        return switch (state) {
            case "reachable" -> "is reachable: other nodes can dial it";
            case "outbound-only" -> "is outbound-only: it cannot be dialed, and is reached through its home nodes";
            case "unreachable" -> "is unreachable: other nodes cannot dial it";
            default -> "has not been checked: whether other nodes can dial it is unknown";
        };
    }

    private static String nat(ReachabilityReply node) {
        return switch (node.nat()) {
            case "endpoint-independent" -> "endpoint-independent mapping (hole punching usually works)";
            case "endpoint-dependent" -> "endpoint-dependent mapping (symmetric NAT)";
            case "no-udp" -> "type unknown (the test needs UDP)";
            case "unknown" ->
                node.mappedAddresses().isEmpty() ? "unknown" : "type unknown (the test needs two reachable members)";
            default -> node.nat();
        };
    }

    private static String relay(NetcheckReply.Relay relay) {
        BigDecimal megabits = BigDecimal.valueOf(relay.maxBytesPerSecond()).multiply(BigDecimal.valueOf(Byte.SIZE, 6));
        BigDecimal gigabits = megabits.movePointLeft(3);
        String rate = gigabits.compareTo(BigDecimal.ONE) < 0
                ? megabits.stripTrailingZeros().toPlainString() + " Mbit/s"
                : gigabits.stripTrailingZeros().toPlainString() + " Gbit/s";
        return relay.enabled() ? "on, for up to " + relay.maxPairs() + " pairs and " + rate : "off";
    }
}
