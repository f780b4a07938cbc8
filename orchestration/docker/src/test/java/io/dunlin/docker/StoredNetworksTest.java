package io.dunlin.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.docker.engine.Engine;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the state of nodes with three Docker networks. Those of 0.7.0 sent clear text. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class StoredNetworksTest {
    private static final String ADDRESS = "127.0.79.3";

    /** An address from {@code --ip}. The pools need not store it, because the driver reserves it again. */
    private static final IpAddress STATIC = IpAddress.parse("10.5.0.7");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"0.7.0", "0.8.0"})
    void theNetworksAreEncryptedAndKeepTheirSubnetsAndAddresses(String release) throws IOException {
        Path archive = Path.of("../../testing/compatibility/stored/docker-" + release + "/state/docker");
        for (String name : List.of("docker.json", "host1.pools")) {
            Path copy = Files.copy(archive.resolve(name), directory.resolve(name));
            Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-------"));
        }
        List<String> expected = List.of(
                "db [10.0.0.2] in default-options [10.0.0.0/24], MTU 1408",
                "web [10.5.0.7] in front [10.5.0.0/24], MTU 1408", // It was created with --opt mtu=1450.
                "web [10.6.0.2] in back [10.6.0.0/24], MTU 1408");

        assertThat(start()).isEqualTo(expected);
        assertThat(directory.resolve("docker.json")).content().contains("\"version\":2");
        assertThat(start()).isEqualTo(expected);
    }

    /** Starts a node, and describes the addresses that its pools have for the stored containers. */
    private List<String> start() throws IOException {
        NodeConfig config = NodeConfig.named("host1")
                .dataPath(ADDRESS)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(GossipConfig.named("host1")
                        .listen(ADDRESS + ":0")
                        .profile(Profile.local())
                        .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8))))
                .pools(PoolsConfig.DEFAULT.stateFile(directory.resolve("host1.pools")));
        var lines = new ArrayList<String>();
        try (var node = OverlayNode.start(config)) {
            var state = new DockerState(directory.resolve("docker.json"));
            var engine = new Engine(new EngineClient(directory.resolve("docker.sock")));
            var networks = new DockerNetworks(node.supervisor(), state, engine, new NodeParticipation(node), _ -> {});
            for (Attachment container : state.attachments()) {
                OverlayNetwork overlay = networks.overlay(container.network());
                assertThat(overlay.spec().isEncrypted()).isTrue();
                if (container.addresses().contains(STATIC)) {
                    var _ = overlay.reserveAddresses(container.reservation(), container.addresses());
                }
                Endpoint endpoint = overlay.attach(
                        EndpointSpec.named(container.name()).inMemory(),
                        EndpointOptions.DEFAULT.reservation(container.reservation()));
                lines.add(container.name() + " " + endpoint.spec().addresses() + " in "
                        + overlay.spec().name() + " " + overlay.spec().subnets() + ", MTU " + overlay.mtu());
            }
            state.save();
            networks.close();
            state.close();
        }
        return lines;
    }
}
