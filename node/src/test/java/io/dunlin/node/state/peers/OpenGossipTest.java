package io.dunlin.node.state.peers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenGossipTest {
    private static final GossipConfig HOST1 = GossipConfig.named("host1");

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1:7946", "0.0.0.0:7946", "[2001:db8::1]:7946", "[::]:7946"})
    void reachableUnencryptedGossipIsOpen(String listen) {
        assertThat(OpenGossip.risk(HOST1.listen(listen)).orElseThrow())
                .contains(" has no key", ":7946", "gossip.keyFile")
                .doesNotContain("\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.3.2.1:9", "[::1]:7946", "localhost"})
    void loopbackGossipIsNotOpen(String listen) {
        assertThat(OpenGossip.risk(HOST1.listen(listen))).isEmpty();
    }

    @Test
    void encryptedGossipIsNotOpen() {
        assertThat(OpenGossip.risk(HOST1.listen("192.0.2.1")
                        .encrypted(KeyRing.of("k".repeat(16).getBytes(UTF_8)))))
                .isEmpty();
    }
}
