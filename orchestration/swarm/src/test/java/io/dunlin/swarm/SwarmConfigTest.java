package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.log.DefaultListener;
import io.dunlin.node.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class SwarmConfigTest {
    private final SwarmConfig config = SwarmConfig.of(NodeConfig.named("a").dataPath("127.0.0.1"), Path.of("unused"));

    @Test
    void logsThroughSlf4jByDefault() {
        assertThat(config.agent().log()).isEqualTo(DefaultListener.of("a"));
        assertThat(config.membership().log()).isEqualTo(DefaultListener.of("a"));
    }

    @Test
    void aListenerReplacesTheLogger() {
        List<String> received = new CopyOnWriteArrayList<>();
        config.news(received::add).agent().log().accept("the disk is full");

        assertThat(received).containsExactly("the disk is full");
    }
}
