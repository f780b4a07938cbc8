package io.dunlin.runners.containers.firewall;

import io.dunlin.vxlan.io.linux.internal.SocketGroup;
import io.dunlin.vxlan.wire.Cidr;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The chains that apply {@code DOCKER-USER} to the node's sockets. {@link #INPUT} and {@link #OUTPUT} select the overlay's packets,
 * and pass each kind of {@link Traffic} to its own copy of that chain and of those that it calls.
 *
 * <p>A rule that cannot apply is copied so that it drops nothing that Docker might pass, and is reported as the {@link #obstacle}.
 */
final class ChainCopy {
    static final String SOURCE = "DOCKER-USER";
    static final String PREFIX = "DUNLIN-";
    static final String INPUT = PREFIX + "INPUT";
    static final String OUTPUT = PREFIX + "OUTPUT";

    private static final String OWNED = "-m owner --gid-owner " + SocketGroup.ID;

    /** Identifies the replies to egress sockets. Unlike a mark, a conntrack label is never copied into routing decisions. */
    private static final String LABELED = "-m connlabel --label 113";

    /** The module multiport takes 15 numbers. */
    private static final int RANGES_PER_RULE = 7;

    private static final Set<String> PERMITS = Set.of("ACCEPT", "NFQUEUE", "QUEUE");

    private final Map<String, List<Rule>> filter;
    private final Map<String, List<String>> chains = new LinkedHashMap<>();
    private @Nullable String obstacle;

    /**
     * @param filter the rules of the filter table, by chain
     * @param subnet the subnet in which Docker would give containers their addresses
     * @param ports the published ports of the subnet's IP version
     */
    ChainCopy(Map<String, List<Rule>> filter, Cidr subnet, List<Traffic.HostPort> ports) {
        this.filter = filter;
        // Docker forwards nothing between a container and its own host.
        // A TCP socket of the host can have the number of a published port that is not listening.
        var input = new ArrayList<>(List.of("-i lo -j RETURN"));
        input.add(LABELED + " -g " + copy(new Traffic(false, true, subnet, ports)));
        input.add("-p tcp -m conntrack --ctdir REPLY -j RETURN");

        String egress = " -g " + copy(new Traffic(false, false, subnet, ports));
        String icmp = subnet.base().isIpv4() ? "-p icmp " : "-p ipv6-icmp ";
        var output = new ArrayList<>(List.of("-o lo -j RETURN"));
        for (String protocol : List.of("-p tcp ", icmp)) {
            output.add(protocol + OWNED + " " + LABELED + " --set");
            output.add(protocol + OWNED + egress);
        }
        // The outer packets of a tunnel can have the owner of the inner ones, but the tunnel's own flow is not new.
        output.add("-p udp " + OWNED + " -m conntrack --ctstate NEW " + LABELED + " --set");
        output.add("-p udp " + OWNED + " " + LABELED + egress);
        output.add("-p tcp -m conntrack --ctdir ORIGINAL -j RETURN");

        if (!ports.isEmpty()) {
            select(ports, "d", copy(new Traffic(true, true, subnet, ports)), input);
            select(ports, "s", copy(new Traffic(true, false, subnet, ports)), output);
        }
        chains.put(INPUT, input);
        chains.put(OUTPUT, output);
    }

    /** Returns the rules by their chain. */
    Map<String, List<String>> chains() {
        return chains;
    }

    /** Describes the first rule that cannot apply. */
    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** @param side {@code d} for the destination, or {@code s} for the source */
    private static void select(List<Traffic.HostPort> ports, String side, String chain, List<String> rules) {
        var numbers = new TreeMap<String, BitSet>();
        for (Traffic.HostPort port : ports) {
            String address = port.address() == null ? "" : " -" + side + " " + port.address();
            numbers.computeIfAbsent("-p " + port.protocol() + address, _ -> new BitSet())
                    .set(port.number());
        }
        numbers.forEach((socket, set) -> {
            List<String> ranges = Traffic.ranges(set);
            for (int i = 0; i < ranges.size(); i += RANGES_PER_RULE) {
                String some = String.join(",", ranges.subList(i, Math.min(i + RANGES_PER_RULE, ranges.size())));
                rules.add(socket + " -m multiport --" + side + "ports " + some + " -g " + chain);
            }
        });
    }

    private String copy(Traffic traffic) {
        return copy(SOURCE, traffic, new HashMap<>());
    }

    /** Copies a chain unless {@code names} has it already, and returns the name of its copy. */
    private String copy(String chain, Traffic traffic, Map<String, String> names) {
        String known = names.get(chain);
        if (known != null) {
            return known;
        }
        String name = PREFIX
                + (traffic.isPublished() ? "PORT-" : "EGRESS-")
                + (traffic.isInbound() ? "IN-" : "OUT-")
                + names.size();
        names.put(chain, name);
        var rules = new ArrayList<String>();
        chains.put(name, rules);
        for (Rule rule : filter.getOrDefault(chain, List.of())) {
            Traffic.Conditions conditions = traffic.conditionsOf(rule);
            if (!conditions.alternatives().isEmpty()) {
                String unknown = conditions.unknown();
                Optional<String> action = unknown == null ? action(rule, traffic, names) : lenientAction(rule, unknown);
                action.ifPresent(
                        words -> conditions.alternatives().forEach(each -> rules.add((each + " " + words).strip())));
            }
        }
        return name;
    }

    private Optional<String> action(Rule rule, Traffic traffic, Map<String, String> names) {
        if (filter.containsKey(rule.target())) {
            return Optional.of((rule.isGoto() ? "-g " : "-j ") + copy(rule.target(), traffic, names));
        }
        return switch (rule.target()) {
            case "", "ACCEPT", "DROP", "LOG", "NFLOG", "RETURN", "SET" -> Optional.of(rule.action());
            case "REJECT" -> Optional.of("-j DROP"); // Only the filter table can reject.
            case "TCPMSS" -> Optional.empty(); // The host's own sockets know the path MTU.
            default -> lenientAction(rule, "-j " + rule.target());
        };
    }

    /** Returns what a rule does if it may or may not match: it permits, but does not drop. */
    private Optional<String> lenientAction(Rule rule, String unknown) {
        if (obstacle == null && !List.of("LOG", "NFLOG", "TCPMSS").contains(rule.target())) {
            obstacle =
                    "the rule \"" + rule.text() + "\" cannot apply to overlay networks, because of \"" + unknown + "\"";
        }
        if (mayAccept(rule.target(), new HashSet<>())) {
            return Optional.of("-j ACCEPT");
        }
        return rule.isGoto() || rule.target().equals("RETURN") ? Optional.of("-j RETURN") : Optional.empty();
    }

    private boolean mayAccept(String target, Set<String> seen) {
        return PERMITS.contains(target)
                || (seen.add(target)
                        && filter.getOrDefault(target, List.of()).stream()
                                .anyMatch(rule -> mayAccept(rule.target(), seen)));
    }
}
