package io.dunlin.runners.containers.firewall;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One of the four kinds of packets that Docker would forward for a container, and what a rule's conditions mean for it. The remote
 * side of such a packet is the same on a socket of the node. The container's side is not, so conditions on it are decided in advance,
 * as if the container were behind Docker's {@code docker_gwbridge}.
 *
 * @param isPublished whether the connection came to a published port, rather than from a workload
 * @param isInbound whether the packet travels towards the workload
 * @param subnet the subnet in which Docker would give the container an address
 */
record Traffic(boolean isPublished, boolean isInbound, Cidr subnet, List<HostPort> ports) {
    static final String BRIDGE = "docker_gwbridge";

    /** The modules that see the same on a socket of the host as in {@code FORWARD}, apart from the options that are rewritten. */
    private static final Set<String> MODULES = Set.of(
            "",
            "connbytes",
            "connlimit",
            "conntrack",
            "geoip",
            "hashlimit",
            "icmp",
            "icmp6",
            "iprange",
            "length",
            "limit",
            "mac",
            "multiport",
            "pkttype",
            "recent",
            "sctp",
            "set",
            "state",
            "statistic",
            "string",
            "tcp",
            "tcpmss",
            "time",
            "udp");

    private static final Pattern PORT_RANGE = Pattern.compile("\\d{1,5}(:\\d{1,5})?");

    private static final Optional<List<String>> ALWAYS = Optional.of(List.of(""));
    private static final Optional<List<String>> NEVER = Optional.of(List.of());
    private static final Optional<List<String>> UNKNOWN = Optional.empty();

    /**
     * A published port.
     *
     * @param address the only address that it listens on, or null
     * @param forwardedTo the port that {@code FORWARD} would see
     */
    record HostPort(String protocol, @Nullable IpAddress address, int number, int forwardedTo) {}

    /**
     * A rule's conditions for this traffic.
     *
     * @param alternatives disjoint conditions, of which one must hold. If there are none, the rule never matches
     * @param unknown a condition that was left out because it cannot be decided, or null
     */
    record Conditions(List<String> alternatives, @Nullable String unknown) {}

    Conditions conditionsOf(Rule rule) {
        List<String> all = List.of("");
        String unknown = null;
        for (Rule.Match match : rule.matches()) {
            if (!MODULES.contains(match.module())) {
                unknown = switch (match.module()) {
                    case "comment" -> unknown;
                    case Rule.UNREADABLE -> Rule.UNREADABLE;
                    default -> "-m " + match.module();
                };
                continue;
            }
            List<String> options = List.of("");
            for (Rule.Option option : match.options()) {
                Optional<List<String>> rewritten = rewrite(option, rule);
                unknown = rewritten.isEmpty() ? option.toString() : unknown;
                options = product(options, rewritten.orElse(List.of("")));
            }
            all = product(
                    all,
                    options.stream()
                            .map(each -> each.isEmpty() || match.module().isEmpty()
                                    ? each
                                    : "-m " + match.module() + " " + each)
                            .toList());
        }
        return new Conditions(all, unknown);
    }

    private static List<String> product(List<String> first, List<String> second) {
        return first.stream()
                .flatMap(left -> second.stream().map(right -> (left + " " + right).strip()))
                .toList();
    }

    /** Returns the alternatives that replace an option, or empty if it cannot be decided. */
    private Optional<List<String>> rewrite(Rule.Option option, Rule rule) {
        Optional<List<String>> same = Optional.of(List.of(option.toString()));
        return switch (option.name()) {
            case "-i" -> isInbound ? same : decided(option, namesBridge(option.value()));
            case "-o" -> isInbound ? decided(option, namesBridge(option.value())) : same;
            case "-s", "--src-range" -> isInbound ? same : containerAddress(option);
            case "-d", "--dst-range" -> isInbound ? containerAddress(option) : same;
            case "--sport", "--sports" -> isPublished && !isInbound ? containerPort(option, rule) : same;
            case "--dport", "--dports" -> isPublished && isInbound ? containerPort(option, rule) : same;
            case "--ports", "--ctreplsrcport" ->
                isPublished && ports.stream().anyMatch(port -> port.number() != port.forwardedTo()) ? UNKNOWN : same;
            case "--ctorigsrc" -> isPublished ? same : containerAddress(option);
            case "--ctreplsrc" -> isPublished ? containerAddress(option) : same;
            case "--ctstate" -> {
                if (isPublished && option.value().contains("DNAT")) {
                    yield decided(option, true);
                }
                yield !isPublished && option.value().contains("SNAT") ? UNKNOWN : same;
            }
            case "--mac-source" -> isInbound ? same : decided(option, false);
            default -> same;
        };
    }

    private static Optional<List<String>> decided(Rule.Option option, boolean holds) {
        return holds == option.isNegated() ? NEVER : ALWAYS;
    }

    private static boolean namesBridge(String pattern) {
        return pattern.endsWith("+")
                ? BRIDGE.startsWith(pattern.substring(0, pattern.length() - 1))
                : BRIDGE.equals(pattern);
    }

    /** Decides a subnet, a range or an address, unless it has only some of the containers' addresses. */
    private Optional<List<String>> containerAddress(Rule.Option option) {
        IpAddress first;
        IpAddress last;
        try {
            if (option.value().contains("/")) {
                Cidr range = Cidr.parse(option.value());
                first = range.base();
                last = range.last();
            } else {
                String[] ends = option.value().split("-", 2);
                first = IpAddress.parse(ends[0]);
                last = IpAddress.parse(ends[ends.length - 1]);
            }
        } catch (IllegalArgumentException _) {
            return UNKNOWN; // The mask is not a prefix.
        }
        if (first.compareTo(subnet.last()) > 0 || last.compareTo(subnet.base()) < 0) {
            return decided(option, false);
        }
        return first.compareTo(subnet.base()) <= 0 && last.compareTo(subnet.last()) >= 0
                ? decided(option, true)
                : UNKNOWN;
    }

    /** Replaces containers' ports with the published ports that lead to them. */
    private Optional<List<String>> containerPort(Rule.Option option, Rule rule) {
        var named = new BitSet();
        for (String range : option.value().split(",", -1)) {
            if (!PORT_RANGE.matcher(range).matches()) {
                return UNKNOWN;
            }
            String[] ends = range.split(":", 2);
            int first = Integer.parseInt(ends[0]);
            named.set(first, Math.max(first, Integer.parseInt(ends[ends.length - 1]) + 1));
        }
        var matching = new BitSet();
        var others = new BitSet();
        for (HostPort port : ports) {
            if (port.protocol().equals(rule.protocol())) {
                (named.get(port.forwardedTo()) == option.isNegated() ? others : matching).set(port.number());
            }
        }
        if (matching.intersects(others)) {
            return UNKNOWN; // One number leads to different ports, on different addresses.
        }
        return others.isEmpty() && !matching.isEmpty()
                ? ALWAYS
                : Optional.of(ranges(matching).stream()
                        .map(range -> option.name() + " " + range)
                        .toList());
    }

    /** Returns port numbers in iptables' notation, such as {@code 80} and {@code 8000:8009}. */
    static List<String> ranges(BitSet numbers) {
        var ranges = new ArrayList<String>();
        for (int first = numbers.nextSetBit(0); first >= 0; ) {
            int end = numbers.nextClearBit(first);
            ranges.add(end == first + 1 ? String.valueOf(first) : first + ":" + (end - 1));
            first = numbers.nextSetBit(end);
        }
        return ranges;
    }
}
