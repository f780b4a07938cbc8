package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.KeyProtection;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.KeysStatus;
import io.dunlin.node.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the nodes of a swarm authenticate each other's key exchanges through the changes of its membership. */
@Tag("slow")
class SignedKeysTest {
    private static final String MANAGER = "127.0.171.1";
    private static final KeysConfig QUICK = new KeysConfig(
            RotationConfig.DEFAULT.waiting(Duration.ofSeconds(3), Duration.ofMillis(500), Duration.ofSeconds(2)), null);

    private final Deque<SwarmNode> open = new ArrayDeque<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws IOException {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private SwarmNode keep(SwarmNode node) {
        open.push(node);
        return node;
    }

    private SwarmConfig config(String name, int host) {
        String address = "127.0.171." + host;
        NodeConfig node = NodeConfig.named(name)
                .dataPath(address)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .keys(QUICK);
        return SwarmConfig.of(node, directory.resolve("host" + host)).listen(address);
    }

    @Test
    void keysAreSignedAcrossDuplicateAndReusedNamesANewRootARestartAndTheLossOfAllManagers() throws Exception {
        SwarmNode manager = keep(SwarmNode.init(config("manager", 1)));
        String token = manager.joinToken(SwarmRole.WORKER);
        SwarmNode first = keep(SwarmNode.join(config("worker", 2), token, MANAGER));
        SwarmNode second = keep(SwarmNode.join(config("worker", 3), token, MANAGER));
        assertThat(second.overlay().name()).startsWith("worker-");
        awaitSigned(manager, first, second);

        manager.swarm().remove(first.id(), true);
        await(() -> !second.overlay().keyProtection().containsKey("worker"));
        first.close();

        List<String> roots = manager.rootCertificates();
        manager.rotateRootCa();
        await(() -> rootsOf(manager).size() == 1 && !rootsOf(manager).equals(roots));
        SwarmNode third = keep(SwarmNode.join(config("third", 4), manager.joinToken(SwarmRole.WORKER), MANAGER));
        awaitSigned(manager, second, third);

        manager.swarm().remove(third.id(), true);
        third.close();
        SwarmNode successor = keep(SwarmNode.join(config("third", 5), manager.joinToken(SwarmRole.WORKER), MANAGER));
        assertThat(successor.overlay().name()).isEqualTo("third");
        awaitSigned(manager, second, successor);

        second.close();
        SwarmNode restarted = keep(SwarmNode.resume(config("worker", 3)).orElseThrow());
        awaitSigned(manager, restarted, successor);

        manager.close();
        long epoch = keysOf(successor).epoch();
        successor.overlay().rotateKeys();
        await(() -> Stream.of(restarted, successor)
                .map(SignedKeysTest::keysOf)
                .allMatch(keys -> keys.epoch() > epoch && keys.waitingFor().isEmpty()));
        awaitSigned(restarted, successor);
    }

    private static KeysStatus keysOf(SwarmNode node) {
        return node.overlay().keys().orElseThrow();
    }

    private static List<String> rootsOf(SwarmNode manager) {
        try {
            return manager.rootCertificates();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitSigned(SwarmNode... nodes) {
        for (SwarmNode node : nodes) {
            Map<String, KeyProtection> expected = Arrays.stream(nodes)
                    .filter(other -> !other.id().equals(node.id()))
                    .collect(Collectors.toMap(other -> other.overlay().name(), _ -> KeyProtection.SIGNED));
            await(
                    () -> node.overlay().name() + " has " + node.overlay().keyProtection() + ", expected " + expected,
                    () -> node.overlay().keyProtection().entrySet().containsAll(expected.entrySet()));
        }
    }
}
