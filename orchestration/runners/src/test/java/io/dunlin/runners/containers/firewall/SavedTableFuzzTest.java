package io.dunlin.runners.containers.firewall;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.Map;

class SavedTableFuzzTest {
    private static final String HEADER = "*filter\n:DOCKER-USER - [0:0]\n";
    private static final String RULE = "-A DOCKER-USER -s 192.0.2.9/32 %s-j DROP\n";
    private static final List<Traffic.HostPort> PORTS = List.of(new Traffic.HostPort("tcp", null, 5432, 80));

    @FuzzTest
    void noTextChangesARuleOrBreaksTheCopy(byte[] input) {
        String text = new String(input, ISO_8859_1);

        String comment = "-m comment --comment \"" + text.replaceAll("[\"'\\\\]", "\\\\$0") + "\" ";
        ChainCopy commented = copyOf(RULE.formatted(comment), false);
        assertThat(commented.chains())
                .isEqualTo(copyOf(RULE.formatted(""), false).chains());
        assertThat(commented.obstacle()).isEmpty();

        for (boolean isForIpv6 : List.of(false, true)) {
            assertThat(copyOf("-A DOCKER-USER " + text + "\n", isForIpv6)
                            .chains()
                            .values())
                    .flatMap(rules -> rules)
                    .allMatch(rule -> rule.toString().indexOf('\n') < 0);
        }
    }

    private static ChainCopy copyOf(String rules, boolean isForIpv6) {
        var ipv4 = new ChainCopy.Filter(SavedTable.parse(HEADER + rules + "COMMIT\n"), BridgeSubnet.fallback(true));
        return isForIpv6
                ? new ChainCopy(new ChainCopy.Filter(Map.of(), BridgeSubnet.fallback(false)), ipv4, PORTS)
                : new ChainCopy(ipv4, null, PORTS);
    }
}
