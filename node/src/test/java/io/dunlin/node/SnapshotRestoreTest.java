package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.state.records.NodeRecord;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a node whose clocks move apart, as they do when its machine is restored from a snapshot. */
@Timeout(120)
@Tag("slow")
class SnapshotRestoreTest {
    private final LoopbackNodes loopback = new LoopbackNodes();

    private NodeConfig config(String name, String address) {
        return loopback.config(name, address)
                .gossip(loopback.gossip(name)
                        .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8))));
    }

    /** Returns the path key of node b, as the given node has learned it. */
    private static Optional<Bytes> announcedKey(OverlayNode node) {
        return node.parts().membership.member().orElseThrow().nodes().stream()
                .filter(row -> row.owner().equals("b"))
                .flatMap(row -> NodeRecord.decode(row.value()).stream())
                .map(record -> Objects.requireNonNull(record.paths()).publicKey())
                .findFirst();
    }

    @Test
    void thePathKeyIsRenewedAndThePeerLearnsIt() throws Exception {
        var jump = new AtomicLong();
        try (var a = loopback.start(config("a", "127.0.233.1"))) {
            NodeConfig config = config("b", "127.0.233.2");
            try (var _ = OverlayNode.start(config, Platform.choose(config), () -> System.nanoTime() + jump.get())) {
                await(() -> announcedKey(a).isPresent());
                Bytes before = announcedKey(a).orElseThrow();

                jump.set(Duration.ofSeconds(6).toNanos());

                await(() -> announcedKey(a).filter(key -> !key.equals(before)).isPresent());
            }
        }
    }
}
