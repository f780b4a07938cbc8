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
 * <p>Ports listen, and workloads connect, in both IP versions. So where the IPv4 rules restrict an {@link UnlistedHost}, an IPv6
 * packet that its own rules leave undecided passes a copy of those too, unless its own rules are an allow-list.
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

    /**
     * The filter table of one IP version.
     *
     * @param chains the rules, by chain
     * @param subnet the subnet in which Docker would give containers their addresses
     */
    record Filter(Map<String, List<Rule>> chains, Cidr subnet) {}

    private final Filter own;
    private final @Nullable Filter ipv4;
    private final List<Traffic.HostPort> ports;
    private final Map<String, List<String>> chains = new LinkedHashMap<>();
    private @Nullable String obstacle;
    private boolean hasIpv4Rules;

    /**
     * @param own the table of the copy's IP version
     * @param ipv4 the IPv4 table if the copy is for IPv6, and otherwise null
     * @param ports the published ports of the copy's IP version
     */
    ChainCopy(Filter own, @Nullable Filter ipv4, List<Traffic.HostPort> ports) {
        this.own = own;
        this.ipv4 = ipv4;
        this.ports = ports;
        // Docker forwards nothing between a container and its own host.
        // A TCP socket of the host can have the number of a published port that is not listening.
        var input = new ArrayList<>(List.of("-i lo -j RETURN"));
        input.add(LABELED + " -g " + copy(false, true));
        input.add("-p tcp -m conntrack --ctdir REPLY -j RETURN");

        String egress = " -g " + copy(false, false);
        String icmp = own.subnet().base().isIpv4() ? "-p icmp " : "-p ipv6-icmp ";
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
            select(ports, "d", copy(true, true), input);
            select(ports, "s", copy(true, false), output);
        }
        chains.put(INPUT, input);
        chains.put(OUTPUT, output);
    }

    /** Returns the rules by their chain, or no chains if there is nothing to apply. */
    Map<String, List<String>> chains() {
        return hasIpv4Rules || own.chains().containsKey(SOURCE) ? chains : Map.of();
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

    /** Copies the rules for one kind of traffic, and returns the chain to start with. */
    private String copy(boolean isPublished, boolean isInbound) {
        String prefix = PREFIX + (isPublished ? "PORT-" : "EGRESS-") + (isInbound ? "IN-" : "OUT-");
        var traffic = new Traffic(isPublished, isInbound, own.subnet(), ports);
        String first = new Copier(own.chains(), traffic, prefix).copy(SOURCE);
        if (ipv4 == null || new UnlistedHost(own.chains(), traffic).isAllowList()) {
            return first;
        }
        var ipv4Traffic = new Traffic(isPublished, isInbound, ipv4.subnet(), ports);
        var unlisted = new UnlistedHost(ipv4.chains(), ipv4Traffic);
        if (!unlisted.isRestricted()) {
            return first;
        }
        hasIpv4Rules = true;
        String known = obstacle; // The IPv4 copy reports its own.
        String second = new Copier(unlisted.chains(), ipv4Traffic, prefix + "V4-").copy(SOURCE);
        obstacle = known;
        chains.put(prefix + "BOTH", List.of("-j " + first, "-j " + second));
        return prefix + "BOTH";
    }

    /** Copies the chains of one table for one kind of traffic. */
    private final class Copier {
        private final Map<String, List<Rule>> filter;
        private final Traffic traffic;
        private final String prefix;
        private final Map<String, String> names = new HashMap<>();

        Copier(Map<String, List<Rule>> filter, Traffic traffic, String prefix) {
            this.filter = filter;
            this.traffic = traffic;
            this.prefix = prefix;
        }

        /** Copies a chain unless it has been copied, and returns the name of its copy. */
        String copy(String chain) {
            String known = names.get(chain);
            if (known != null) {
                return known;
            }
            String name = prefix + names.size();
            names.put(chain, name);
            var rules = new ArrayList<String>();
            chains.put(name, rules);
            for (Rule rule : filter.getOrDefault(chain, List.of())) {
                Traffic.Conditions conditions = traffic.conditionsOf(rule);
                if (!conditions.alternatives().isEmpty()) {
                    String unknown = conditions.unknown();
                    Optional<String> action = unknown == null ? action(rule) : lenientAction(rule, unknown);
                    action.ifPresent(words ->
                            conditions.alternatives().forEach(each -> rules.add((each + " " + words).strip())));
                }
            }
            return name;
        }

        private Optional<String> action(Rule rule) {
            if (filter.containsKey(rule.target())) {
                return Optional.of((rule.isGoto() ? "-g " : "-j ") + copy(rule.target()));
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
            boolean isHarmless = !unknown.equals(Rule.UNREADABLE)
                    && List.of("LOG", "NFLOG", "TCPMSS").contains(rule.target());
            if (obstacle == null && !isHarmless) {
                obstacle = "the rule \"" + rule.text() + "\" cannot apply to overlay networks, because of \"" + unknown
                        + "\"";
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
}
