package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.PrintableText;
import io.dunlin.node.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SwarmConfigTest {
    private final Logger logger = Logger.getLogger("io.dunlin.swarm");
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final SwarmConfig config = SwarmConfig.of(NodeConfig.named("a").dataPath("127.0.0.1"), Path.of("unused"));

    @BeforeEach
    void captureLog() {
        logger.setFilter(entry -> {
            logged.add(entry.getMessage());
            return false;
        });
    }

    @AfterEach
    void restoreLog() {
        logger.setFilter(null);
    }

    @Test
    void logsPrintableLinesByDefault() {
        config.agent().log().accept("the port\nis in use");
        config.membership().log().accept("the disk is full");

        assertThat(logged).contains(PrintableText.of("the port\nis in use"), "the disk is full");
    }

    @Test
    void aListenerReplacesTheLogger() {
        List<String> received = new CopyOnWriteArrayList<>();
        config.news(received::add).agent().log().accept("the disk is full");

        assertThat(received).containsExactly("the disk is full");
        assertThat(logged).doesNotContain("the disk is full");
    }
}
