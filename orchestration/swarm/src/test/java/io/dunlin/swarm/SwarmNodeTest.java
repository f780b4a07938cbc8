package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.testkit.Await;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how applications join a swarm and resume their membership, with real sockets and files. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SwarmNodeTest {
    @TempDir
    Path directory;

    private final List<SwarmNode> open = new ArrayList<>();

    private SwarmConfig config(int host) {
        String address = "127.0.91." + host;
        return SwarmConfig.of(
                        NodeConfig.named("host" + host)
                                .dataPath(address)
                                .underlayMtu(1500)
                                .socket(NodeConfig.SocketKind.PORTABLE),
                        directory.resolve("host" + host))
                .listen(address);
    }

    private SwarmNode put(SwarmNode node) {
        open.add(node);
        return node;
    }

    @AfterEach
    void end() throws IOException {
        for (SwarmNode node : open.reversed()) {
            node.close();
        }
    }

    private static Endpoint attach(SwarmNode node, String name) throws IOException {
        return node.network("backend").attach(EndpointSpec.named(name).inMemory());
    }

    @Test
    void resumesFromItsStoredState() throws IOException {
        assertThat(SwarmNode.resume(config(1))).isEmpty();
        SwarmNode manager = put(SwarmNode.init(config(1)));
        manager.swarm().createNetwork(SwarmNetworkSpec.named("backend").encrypted());
        SwarmNode worker = put(SwarmNode.join(config(2), manager.joinToken(SwarmRole.WORKER), "127.0.91.1"));
        List<IpAddress> addresses = attach(worker, "db").spec().addresses();
        assertThat(worker.swarm().problem()).isEmpty();

        worker.close();
        manager.close(); // the worker restarts while no manager is running
        SwarmNode again = put(SwarmNode.resume(config(2)).orElseThrow());
        assertThat(attach(again, "db").spec().addresses()).isEqualTo(addresses);

        SwarmNode managesAgain = put(SwarmNode.resume(config(1)).orElseThrow());
        Await.await(
                () -> again.swarm().problem(),
                () -> managesAgain.overlay().peers().find("host2").isPresent()
                        && again.swarm().problem().isEmpty());
        again.leave(false);
        assertThat(managesAgain.swarm().members()).hasSize(1);
        assertThat(SwarmNode.resume(config(2))).isEmpty();
    }

    @Test
    void restoresABackup() throws IOException {
        SwarmNode manager = put(SwarmNode.init(config(1)));
        manager.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
        Path backup = directory.resolve("backup");
        manager.backup(backup);
        String swarm = manager.swarm().id();
        manager.leave(true);

        SwarmNode other = put(SwarmNode.restore(config(2), backup));
        assertThat(other.swarm().id()).isEqualTo(swarm);
        assertThat(other.swarm().networks()).extracting(SwarmNetwork::name).contains("backend", "ingress");
    }

    @Test
    void rejectsInvalidConfigurations() throws IOException {
        SwarmNode manager = put(SwarmNode.init(config(1)));
        assertThatThrownBy(() -> SwarmNode.init(config(1)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("is already part of a swarm");
        assertThatThrownBy(() -> SwarmNode.join(config(2), "token", "127.0.91.1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("invalid join token");
        String old = manager.joinToken(SwarmRole.WORKER);
        assertThat(manager.rotateJoinToken(SwarmRole.WORKER)).isNotEqualTo(old);
        assertThatThrownBy(() -> SwarmNode.join(config(2), old, "127.0.91.1")).isInstanceOf(IOException.class);
        assertThat(Files.exists(directory.resolve("host2/node/credentials.pem")))
                .isFalse();
        assertThatThrownBy(() -> SwarmConfig.of(NodeConfig.named("host3"), directory))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("data-path address");
    }
}
