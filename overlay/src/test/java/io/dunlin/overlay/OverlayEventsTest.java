package io.dunlin.overlay;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.ClusterListener;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PeerEndpoint;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that a program follows the other programs through its node. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class OverlayEventsTest {
    private static Overlay.Builder program(String name, int host) {
        return Overlay.named(name)
                .address("127.0.197." + host)
                .nodeOptions(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()))
                .key("0123456789abcdef0123456789abcdef".getBytes(US_ASCII));
    }

    @Test
    void aListenerSeesAnotherProgramStartAndStop() throws Exception {
        var events = new LinkedBlockingQueue<String>();
        try (Overlay web = program("web", 1).start()) {
            web.node().peers().subscribe(new ClusterListener() {
                @Override
                public void endpointAdded(String network, PeerEndpoint endpoint) {
                    events.add("added " + endpoint.name());
                }

                @Override
                public void endpointRemoved(String network, PeerEndpoint endpoint) {
                    events.add("removed " + endpoint.name());
                }
            });

            try (Overlay _ = program("app", 2).join(web.joinAddress()).start()) {
                assertThat(events.take()).isEqualTo("added app");
            }
            assertThat(events.take()).isEqualTo("removed app");
        }
    }
}
