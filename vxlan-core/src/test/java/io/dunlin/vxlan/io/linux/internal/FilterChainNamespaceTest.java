package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilterChainNamespaceTest {
    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "ip6tables-nft", "iptables-legacy", "ip6tables-legacy"})
    void countsTheRulesOfOneChainUntilItIsMarked(String program) throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle(program);
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500).namespace("host")) {
            assertThat(count(lab)).as("without a table").isZero();

            change(lab, program, "-N BEFORE", "-N USER", "-N ZULU", "-A USER -j RETURN");
            change(lab, program, "-A BEFORE -j DROP", "-A ZULU -j DROP", "-A INPUT -j ZULU");
            assertThat(count(lab)).isZero();

            change(lab, program, "-I USER -i eth0 -j RETURN", "-I USER -p tcp --dport 5432 -j DROP", "-I USER -j ZULU");
            assertThat(count(lab)).isEqualTo(3);

            change(lab, program, "-A ZULU -m comment --comment seen-it");
            assertThat(count(lab)).isEqualTo(3);
            change(lab, program, "-A USER -m comment --comment seen-it");
            assertThat(count(lab)).isZero();
        }
    }

    private static void change(NamespaceLab lab, String program, String... commands) {
        for (String command : commands) {
            lab.run("host", (program + " -w " + command).split(" ", -1)).orFail();
        }
    }

    private static int count(NamespaceLab lab) throws IOException {
        return NetworkNamespace.of(lab.path("host")).call(() -> FilterChain.rulesUnlessMarked("USER", "seen-it"));
    }
}
