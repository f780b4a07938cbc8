package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Flight Recorder events that a node emits during its lifetime. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class RareEventsTest {
    private static final KeyRing RING = KeyRing.of("k".repeat(32).getBytes(UTF_8));

    private final LoopbackNodes loopback = new LoopbackNodes();

    @Test
    void recordsPeersKeysEndpointsAndDrains(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("node.jfr");
        try (var recording = new Recording()) {
            recording.start();
            live();
            recording.dump(file);
        }
        List<String> events = RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().startsWith("io.dunlin."))
                .filter(event -> event.getString("node").equals("n1"))
                .map(RareEventsTest::text)
                .toList();
        assertThat(events)
                .contains(
                        "Peer n2 joined",
                        "Peer n2 left",
                        "KeyTurn 1",
                        "Endpoint backend web.1 attached",
                        "Drain backend web web.1 drained",
                        "Drain backend web web.1 resumed",
                        "Endpoint backend web.1 detached");
    }

    private void live() throws IOException {
        try (OverlayNode one = start("n1", "127.0.22.1")) {
            OverlayNetwork network =
                    one.network(NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24"));
            Endpoint web = network.attach(EndpointSpec.named("web.1")
                    .address("10.0.0.2")
                    .service("web")
                    .inMemory());
            network.services().drain("web.1", Duration.ZERO);
            network.services().resume("web.1");
            try (OverlayNode two = start("n2", "127.0.22.2")) {
                await(() -> one.peers().find(two.name()).isPresent());
            }
            await(() -> one.peers().all().isEmpty());
            await(() -> one.keys().orElseThrow().epoch() > 0);
            web.close();
        }
    }

    private OverlayNode start(String name, String address) throws IOException {
        return loopback.start(
                loopback.config(name, address).gossip(loopback.gossip(name).encrypted(RING)));
    }

    private static String text(RecordedEvent event) {
        var text = new StringBuilder(event.getEventType().getName().replace("io.dunlin.", ""));
        event.getFields().stream()
                .map(field -> field.getName())
                .filter(name -> !List.of("node", "startTime", "duration", "eventThread", "stackTrace")
                        .contains(name))
                .forEach(name -> text.append(' ').append(event.<Object>getValue(name)));
        return text.toString();
    }
}
