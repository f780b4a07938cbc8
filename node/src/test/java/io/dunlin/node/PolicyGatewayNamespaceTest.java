package io.dunlin.node;

import static io.dunlin.node.GatewayLab.LARGE_RECORD;
import static io.dunlin.node.GatewayLab.OUTSIDE;
import static io.dunlin.node.GatewayLab.OUTSIDE_IPV6;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that access rules leave a backend its egress gateway and its DNS server, in a {@link GatewayLab}. */
@Timeout(120)
@Tag("slow")
class PolicyGatewayNamespaceTest {
    @Test
    void aBackendThatAdmitsNobodyStillReachesExternalServersAndResolvesNames(@TempDir Path directory) {
        Hosts.assumePossible("curl", "dig", "dnsmasq", "nginx");
        try (var all = new GatewayLab(directory)) {
            all.node().guard();

            for (String host : List.of(OUTSIDE, "[" + OUTSIDE_IPV6 + "]")) {
                all.curl("w1", "http://" + host + ":" + Nginx.HTTP + "/").orFail();
            }
            for (String server : List.of("10.0.0.1", "fd00::1", OUTSIDE, OUTSIDE_IPV6)) {
                assertThat(all.dig("@" + server, "+short", "files.test")).contains(OUTSIDE);
                assertThat(all.dig("@" + server, "+short", "+tcp", "files.test"))
                        .contains(OUTSIDE);
                assertThat(all.dig("@" + server, "+short", "+bufsize=4096", "TXT", LARGE_RECORD))
                        .contains("llll");
            }
            String own = all.dig("@10.0.0.1", "+short", "w1").strip();
            assertThat(all.node().denied()).isZero();

            assertThat(all.curl("w2", "http://" + own + "/").status()).isNotZero();
            assertThat(all.node().denied()).isPositive();
        }
    }
}
