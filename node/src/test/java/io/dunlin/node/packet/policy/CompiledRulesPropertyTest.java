package io.dunlin.node.packet.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.AccessRule;
import io.dunlin.node.packet.policy.matching.RuleMatcher;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.jspecify.annotations.Nullable;

/**
 * Compares compiled rules with a model that tries each rule in turn. The names, subnets and ports come from small sets,
 * so that rules overlap, nest and touch.
 */
class CompiledRulesPropertyTest {
    private static final List<String> SOURCES = List.of(
            "a",
            "b",
            "endpoint=a",
            "endpoint=c",
            "label=k=a",
            "label=k=b",
            "label=a=a",
            "outside",
            "0.0.0.0/0",
            "10.0.0.0/8",
            "10.0.0.0/24",
            "10.0.0.0/30",
            "10.0.0.4/30",
            "10.0.0.5/32",
            "10.0.1.0/24",
            "200.0.0.0/8",
            "[::/0]",
            "[fd00::/8]",
            "[fd00::/64]",
            "[fd00::4/126]",
            "[fd00::8000:0:0:0/65]",
            "[2001:db8::/32]");

    private static final List<IpAddress> ADDRESSES = List.of(
                    "9.255.255.255",
                    "10.0.0.3",
                    "10.0.0.4",
                    "10.0.0.5",
                    "10.0.0.8",
                    "10.0.1.0",
                    "10.0.2.1",
                    "200.0.0.1",
                    "::1:0:0",
                    "2001:db8::1",
                    "fd00::3",
                    "fd00::7",
                    "fd00::8",
                    "fd00::8000:0:0:1",
                    "fd01::1",
                    "fe00::1")
            .stream()
            .map(IpAddress::parse)
            .toList();

    private static final List<Identity> IDENTITIES = List.of(
            Identity.of("x", "node", List.of(), Map.of()),
            Identity.of("A", "node", List.of("c"), Map.of("k", "b")),
            Identity.of("b", "node", List.of("c", "a"), Map.of("j", "a", "a", "a")),
            Identity.of("c", "node", List.of("b"), Map.of("k", "A")),
            Identity.ofIngress("a", "node"));

    private static final List<Integer> PORTS = List.of(1, 2, 3, 4, 5, 6, 65_534, 65_535);

    @Provide
    Arbitrary<List<AccessRule>> rules() {
        Arbitrary<Integer> port = Arbitraries.of(PORTS);
        Arbitrary<String> ports = Arbitraries.oneOf(
                port.map(one -> ":" + one),
                Combinators.combine(port, port)
                        .as((one, other) -> ":" + Math.min(one, other) + "-" + Math.max(one, other)));
        Arbitrary<String> protocol = Arbitraries.of("", "/tcp", "/udp", "/sctp");
        Arbitrary<String> suffix = Arbitraries.oneOf(
                Combinators.combine(ports, protocol).as(String::concat),
                Combinators.combine(ports, protocol).as(String::concat),
                Arbitraries.of("", "/tcp", "/udp", "/sctp", "/icmp"));
        return Combinators.combine(Arbitraries.of(SOURCES), suffix)
                .as((source, rest) -> AccessRule.parse(source + rest))
                .list()
                .ofMaxSize(60);
    }

    @Property(tries = 300)
    void findsARuleExactlyIfTheModelDoes(@ForAll("rules") List<AccessRule> rules) {
        var compiled = new CompiledRules(rules);
        for (IpAddress address : ADDRESSES) {
            compare(compiled, rules, null, address);
            IDENTITIES.forEach(identity -> compare(compiled, rules, identity, address));
        }
    }

    @Property(tries = 100)
    void theMatcherOfOtherModulesAgreesWithTheDataPath(@ForAll("rules") List<AccessRule> rules) {
        var compiled = new CompiledRules(rules);
        var matcher = new RuleMatcher(rules);
        for (IpAddress at : ADDRESSES) {
            for (int protocol : new int[] {6, 17}) {
                for (int port : PORTS) {
                    int target = PortSet.target(protocol, port);
                    assertThat(matcher.allowsClient(at, protocol, port))
                            .isEqualTo(find(compiled, null, at, target) != null);
                    for (Identity identity : IDENTITIES) {
                        var source =
                                new RuleMatcher.Source(identity.endpoint(), identity.services(), identity.labelPairs());
                        boolean isAllowed = identity.isIngress()
                                ? matcher.allowsAnyClient(protocol, port)
                                : matcher.allowsEndpoint(source, at, protocol, port);
                        assertThat(isAllowed).isEqualTo(find(compiled, identity, at, target) != null);
                    }
                }
            }
        }
    }

    private static void compare(
            CompiledRules compiled, List<AccessRule> rules, @Nullable Identity source, IpAddress at) {
        List<AccessRule> own =
                rules.stream().filter(rule -> names(rule, source, at)).toList();
        assertOneOf(find(compiled, source, at, PortSet.ANY_TARGET), own, source, at);
        for (int protocol : new int[] {0, 1, 6, 17, 47, 132, 255}) {
            boolean hasPorts = protocol == 6 || protocol == 17 || protocol == 132;
            for (int port : hasPorts ? new int[] {0, 1, 2, 3, 4, 5, 6, 7, 65_533, 65_534, 65_535} : new int[] {0}) {
                List<AccessRule> granting = own.stream()
                        .filter(rule -> rule.protocol() == 0 || rule.protocol() == protocol)
                        .filter(rule ->
                                rule.lastPort() == 0 || hasPorts && rule.firstPort() <= port && port <= rule.lastPort())
                        .toList();
                assertOneOf(find(compiled, source, at, PortSet.target(protocol, port)), granting, source, at);
            }
        }
    }

    private static @Nullable AccessRule find(CompiledRules rules, @Nullable Identity source, IpAddress at, int target) {
        return source == null
                ? rules.forClient(at.high(), at.low(), target)
                : rules.forEndpoint(source, at.high(), at.low(), target);
    }

    private static void assertOneOf(
            @Nullable AccessRule found, List<AccessRule> expected, @Nullable Identity source, IpAddress at) {
        if (found == null ? !expected.isEmpty() : !expected.contains(found)) {
            assertThat(found).as("rule for %s at %s", source, at).isNotNull().isIn(expected);
        }
    }

    /** Returns whether a rule names a source, which is null for a client that kept its address. */
    private static boolean names(AccessRule rule, @Nullable Identity source, IpAddress at) {
        if (source != null && source.isIngress()) {
            return rule.kind() == AccessRule.Kind.OUTSIDE;
        }
        return switch (rule.kind()) {
            case OUTSIDE -> source == null;
            case SUBNET -> rule.subnet().orElseThrow().contains(at);
            case SERVICE -> source != null && source.services().contains(rule.name());
            case ENDPOINT -> source != null && source.endpoint().equalsIgnoreCase(rule.name());
            case LABEL -> {
                String[] label = rule.name().split("=", 2);
                yield source != null && label[1].equals(source.labels().get(label[0]));
            }
        };
    }
}
