package io.dunlin.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.desired.PlanRules;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.RelayOptions;
import io.dunlin.overlay.input.BadInput;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PathSettingsTest {
    private static NodePlan plan(String lines) {
        return NodeFile.parse("node.yaml", NodeFiles.SHORT + lines);
    }

    @Test
    void eachKeySetsItsOption() {
        NodeOptions options = plan("""
                relay: {enabled: false, maxPairs: 7, maxRate: 8Mbit}
                links: {tlsListen: 8443, proxy: "http://proxy.example:3128"}
                """).options();

        assertThat(options.relay()).isEqualTo(RelayOptions.OFF.maxPairs(7).bytesPerSecond(1_000_000));
        assertThat(options.links())
                .isEqualTo(LinkOptions.DEFAULT.tlsListen("0.0.0.0:8443").proxy("http://proxy.example:3128"));
        assertThat(plan("relay: {}\nlinks: {}").options()).isEqualTo(plan("").options());
        assertThat(plan("links: {tlsListen: 192.168.39.1, proxy: none}")
                        .options()
                        .links())
                .isEqualTo(LinkOptions.DEFAULT.tlsListen("192.168.39.1:443").noProxy());
    }

    @Test
    void theReferenceShowsTheDefaultLimits() {
        String section = NodeFile.reference().replaceAll("(?s).*\n(relay:.*)\nlinks:.*", "$1");
        assertThat(plan(section).options().relay()).isEqualTo(RelayOptions.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource({"64kbit, 8000", "1.5 Mbit/s, 187500", "999999GBIT, 124999875000000"})
    void ratesAreDecimalBitsPerSecond(String text, long bytes) {
        assertThat(plan("relay: {maxRate: " + text + "}").options().relay().bytesPerSecond())
                .isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            relay: false                              | is not a mapping (e.g. {enabled: false})
            relay: {enabled: maybe}                   | relay.enabled: "maybe": expected true or false
            relay: {maxPairs: 0}                      | relay.maxPairs: invalid number of relayed pairs 0
            relay: {maxRate: 1000}                    | relay.maxRate: "1000" is not a valid rate
            relay: {maxRate: 0Gbit}                   | is not a valid rate
            relay: {maxRate: 10MB}                    | is not a valid rate
            links: {tlsListen: 0}                     | links.tlsListen: "0" has an invalid port
            links: {tlsListen: 70000}                 | has an invalid port
            links: {tlsListen: "https://host"}        | not a URL
            links: {proxy: "socks5://proxy:1080"}     | is not a valid proxy
            links: {proxy: "proxy:3128"}              | is not a valid proxy
            links: {proxy: "http://proxy:99999"}      | is not a valid proxy
            links: {proxy: "http://proxy/pac"}        | is not a valid proxy
            links: {proxy: "http://me:hunter2@proxy"} | set it in the environment variable HTTPS_PROXY
            """)
    void anInvalidValueIsRejectedWithItsLine(String line, String message) {
        assertThatThrownBy(() -> plan(line))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("node.yaml:3: ")
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aReloadListsChangesAsNeedingARestart() {
        assertThat(new PlanRules(plan("relay: {maxPairs: 5}"))
                        .needsRestart(plan("relay: {maxPairs: 6}\nlinks: {tlsListen: 443}")))
                .containsExactly("links.tlsListen", "relay.maxPairs");
    }
}
