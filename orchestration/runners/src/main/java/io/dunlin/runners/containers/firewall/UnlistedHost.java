package io.dunlin.runners.containers.firewall;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Rewrites rules for an <em>unlisted host</em>: a remote IPv6 host whose address no rule names. For it, {@code -s X} never holds, and
 * {@code ! -s X} always does. A list of bans thus drops no such host, and an allow-list drops all.
 */
final class UnlistedHost {
    private static final Set<String> PERMITS = Set.of("ACCEPT", "RETURN");
    private static final Set<String> DROPS = Set.of("DROP", "REJECT");

    /** The modules whose only condition is a list of addresses. */
    private static final Set<String> ADDRESS_LISTS = Set.of("set", "geoip");

    /** Without these, the modules treat each address by itself. */
    private static final Set<String> MASKS =
            Set.of("--mask", "--connlimit-mask", "--hashlimit-srcmask", "--hashlimit-dstmask");

    private static final Map<String, String> ECHO_TYPES = Map.of("8", "128", "0", "129");

    private final Traffic traffic;
    private final Map<String, List<Rule>> chains = new LinkedHashMap<>();
    private boolean hasExemption;

    /** @param traffic has the subnet of the rules' own IP version, by which it decides conditions on the container's address */
    UnlistedHost(Map<String, List<Rule>> filter, Traffic traffic) {
        this.traffic = traffic;
        filter.keySet().forEach(chain -> chains.put(chain, List.of()));
        add(filter, ChainCopy.SOURCE, new HashSet<>());
    }

    /** Rewrites a chain and those that an unlisted host's packet can reach from it. */
    private void add(Map<String, List<Rule>> filter, String chain, Set<String> seen) {
        if (filter.containsKey(chain) && seen.add(chain)) {
            hasExemption |= filter.get(chain).stream().anyMatch(this::exemptsByAddress);
            List<Rule> rules = filter.get(chain).stream()
                    .flatMap(rule -> rewrite(rule).stream())
                    .filter(rule -> !traffic.conditionsOf(rule).alternatives().isEmpty())
                    .toList();
            chains.put(chain, rules);
            rules.forEach(rule -> add(filter, rule.target(), seen));
        }
    }

    /** Returns the rules that can match an unlisted host, by chain, in the terms of ip6tables. */
    Map<String, List<Rule>> chains() {
        return chains;
    }

    /** Returns whether any rule drops an unlisted host's packets. */
    boolean isRestricted() {
        return chains.values().stream()
                .flatMap(List::stream)
                .anyMatch(rule -> DROPS.contains(rule.target())
                        && traffic.conditionsOf(rule).unknown() == null);
    }

    /** Returns whether the rules drop an unlisted host's packets, and let those of some named hosts leave the chain undecided. */
    boolean isAllowList() {
        return hasExemption && isRestricted();
    }

    private boolean exemptsByAddress(Rule rule) {
        boolean leavesChain = rule.isGoto() || rule.target().equals("RETURN");
        return rule.matches().stream()
                .flatMap(match -> match.options().stream())
                .anyMatch(option -> namesPeer(option) && (leavesChain || option.isNegated()));
    }

    /** Returns a rule without the conditions that always hold, or empty if one never does. */
    private Optional<Rule> rewrite(Rule rule) {
        if (rule.target().equals("SET")) {
            return Optional.empty(); // An ipset has addresses of one IP version.
        }
        var matches = new ArrayList<Rule.Match>();
        for (Rule.Match match : rule.matches()) {
            var options = new ArrayList<Rule.Option>();
            for (Rule.Option option : match.options()) {
                Optional<Boolean> holds = decide(option, rule);
                if (holds.equals(Optional.of(false))) {
                    return Optional.empty();
                }
                if (holds.isEmpty() && !MASKS.contains(option.name()) && !ADDRESS_LISTS.contains(match.module())) {
                    options.add(forIcmpv6(option));
                }
            }
            matches.add(new Rule.Match(match.module().equals("icmp") ? "icmp6" : match.module(), options));
        }
        return Optional.of(new Rule(rule.text(), matches, rule.target(), rule.action()));
    }

    private boolean namesPeer(Rule.Option option) {
        return switch (option.name()) {
            case "-s", "--src-range" -> traffic.isInbound();
            case "-d", "--dst-range" -> !traffic.isInbound();
            case "--ctorigsrc", "--ctrepldst" -> traffic.isPublished();
            case "--ctorigdst", "--ctreplsrc" -> !traffic.isPublished();
            case "--match-set", "--source-country", "--destination-country" -> true;
            default -> false;
        };
    }

    /** Returns whether a condition holds for an unlisted host, or empty if that depends on the packet or the container. */
    private Optional<Boolean> decide(Rule.Option option, Rule rule) {
        if (namesPeer(option)) {
            return Optional.of(option.value().endsWith("/0") != option.isNegated());
        }
        Optional<Boolean> open = Optional.empty();
        return switch (option.name()) {
            // The host's IPv6 address gets the restrictions of each of its IPv4 addresses, and not their permissions.
            case "--ctorigdst", "--ctrepldst" -> Optional.of(!PERMITS.contains(rule.target()));
            case "-f" -> Optional.of(option.isNegated());
            case "--icmp-type" ->
                ECHO_TYPES.containsKey(typeOf(option))
                        ? open
                        : Optional.of(option.value().equals("any") != option.isNegated());
            default -> open;
        };
    }

    private static Rule.Option forIcmpv6(Rule.Option option) {
        if (option.name().equals("--icmp-type")) {
            return new Rule.Option(option.isNegated(), "--icmpv6-type", ECHO_TYPES.getOrDefault(typeOf(option), ""));
        }
        boolean isIcmp = option.name().equals("-p") && option.value().equals("icmp");
        return isIcmp ? new Rule.Option(option.isNegated(), "-p", "ipv6-icmp") : option;
    }

    private static String typeOf(Rule.Option option) {
        return option.value().split("/", 2)[0];
    }
}
