package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PortPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SwarmConfigTest {
    private final SwarmConfig config = SwarmConfig.of(NodeConfig.named("a").dataPath("127.0.0.1"), Path.of("unused"));

    @Test
    void logsThroughSlf4jByDefault() {
        assertThat(config.agent().log()).isEqualTo(DefaultListener.of("a"));
        assertThat(config.membership().log()).isEqualTo(DefaultListener.of("a"));
    }

    @Test
    void theManagersLearnTheAddressThatTheOptionsAdvertise() {
        NodeOptions behindRouter = NodeOptions.DEFAULT.advertise("192.0.2.1");

        assertThat(config.options(behindRouter).membership().advertise()).isEqualTo("192.0.2.1");
        assertThat(config.advertise("192.0.2.2")
                        .options(behindRouter)
                        .membership()
                        .advertise())
                .isEqualTo("192.0.2.2");
    }

    @Test
    @Tag("slow")
    void aNodeHasTheGatewayRulesAndThePortPolicyOfItsOptions(@TempDir Path directory) throws IOException {
        NodeOptions options = NodeOptions.DEFAULT
                .gateway(GatewayRules.DEFAULT.closePort(25))
                .ports(PortPolicy.FREE)
                .links(LinkOptions.DEFAULT.noProxy());
        var first = SwarmConfig.of(NodeConfig.named("a").dataPath("127.0.122.1"), directory)
                .listen("127.0.122.1");
        var second = SwarmConfig.temporary(NodeConfig.named("b").dataPath("127.0.122.2"));
        try (SwarmNode manager = SwarmNode.init(first.options(options));
                SwarmNode worker =
                        SwarmNode.join(second.options(options), manager.joinToken(SwarmRole.WORKER), "127.0.122.1")) {
            assertThat(worker.overlay().options().gateway().isClosed(25)).isTrue();
            assertThat(worker.overlay().options().gateway().isClosed(SwarmConfig.MANAGER_PORT))
                    .isTrue();
            assertThat(worker.overlay().dataPathPort()).isBetween(46_000, 46_999);
            assertThat(manager.overlay().dataPathPort()).isEqualTo(NodeConfig.VXLAN_PORT);
        }
    }

    @Test
    void aListenerReplacesTheLogger() {
        List<String> received = new CopyOnWriteArrayList<>();
        config.news(received::add).agent().log().accept("the disk is full");

        assertThat(received).containsExactly("the disk is full");
    }
}
