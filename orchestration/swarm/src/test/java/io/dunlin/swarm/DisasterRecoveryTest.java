package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the procedures in docs/operations/recovery.md, with nodes on loopback addresses. */
@Tag("slow")
class DisasterRecoveryTest {
    private static final String NETWORK = "backend";

    @TempDir
    Path directory;

    private final List<SwarmNode> open = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();

    private static String at(int host) {
        return "127.0.138." + host;
    }

    private SwarmConfig config(String name, int host) {
        return config(name, host, name);
    }

    private SwarmConfig config(String name, int host, String disk) {
        NodeConfig node =
                NodeConfig.named(name).dataPath(at(host)).underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE);
        return SwarmConfig.of(node, directory.resolve(disk)).listen(at(host)).news(log::add);
    }

    private SwarmNode put(SwarmNode node) {
        open.add(node);
        return node;
    }

    private SwarmNode init() throws IOException {
        SwarmNode manager = put(SwarmNode.init(config("m1", 1)));
        manager.swarm().createNetwork(SwarmNetworkSpec.named(NETWORK));
        return manager;
    }

    private SwarmNode join(SwarmNode manager, String name, int host) throws IOException {
        return put(SwarmNode.join(config(name, host), manager.joinToken(SwarmRole.WORKER), at(1)));
    }

    @AfterEach
    void closeAll() throws IOException {
        for (SwarmNode node : open.reversed()) {
            node.close();
        }
        open.clear();
    }

    private static Endpoint attach(SwarmNode node, String name) throws IOException {
        return node.network(NETWORK).attach(EndpointSpec.named(name).inMemory());
    }

    private static List<IpAddress> addresses(Endpoint endpoint) {
        return endpoint.spec().addresses();
    }

    private static List<IpAddress> createService(SwarmNode manager, String name) throws IOException {
        return manager.swarm()
                .createService(NETWORK, ServiceSpec.named(name))
                .spec()
                .vips();
    }

    private static String allocations(SwarmNode manager) {
        try {
            return manager.swarm().networks().stream()
                    .flatMap(network -> network.attached().stream())
                    .toList()
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void anOldBackupAllocatesNothingTwiceAndTheNodesReconnect() throws IOException {
        SwarmNode manager = init();
        SwarmNode survivor = join(manager, "survivor", 2);
        Path backup = directory.resolve("backup");
        manager.backup(backup);

        SwarmNode late = join(manager, "late", 3);
        Endpoint db = attach(survivor, "db");
        var inUse = new ArrayList<>(addresses(db));
        inUse.addAll(addresses(attach(late, "cache")));
        inUse.addAll(createService(manager, "lost"));
        SwarmNetwork lostNetwork = manager.swarm().createNetwork(SwarmNetworkSpec.named("lost"));
        manager.close();

        SwarmNode restored = put(SwarmNode.restore(config("m1", 1, "second disk"), backup));
        for (int i = 0; i < 3; i++) {
            assertThat(addresses(attach(restored, "new" + i))).isNotEmpty().doesNotContainAnyElementsOf(inUse);
            assertThat(createService(restored, "service" + i)).isNotEmpty().doesNotContainAnyElementsOf(inUse);
        }
        SwarmNetwork newNetwork = restored.swarm().createNetwork(SwarmNetworkSpec.named("new"));
        assertThat(newNetwork.vni()).isNotEqualTo(lostNetwork.vni());
        assertThat(newNetwork.subnets()).doesNotContainAnyElementsOf(lostNetwork.subnets());

        String address = addresses(db).getFirst() + "]";
        await(() -> allocations(restored), () -> allocations(restored).contains(address));
        assertThat(db.refusal()).isEmpty();
        assertThat(allocations(restored)).doesNotContain("lost");

        await(late.swarm()::problem, () -> late.swarm().problem().contains("the managers do not know this node"));
        late.leave(true);
        SwarmNode back = join(restored, "late", 3);
        assertThat(addresses(attach(back, "cache"))).doesNotContainAnyElementsOf(addresses(db));

        // The survivor has now seen more of the log than a second restore of the same backup starts with.
        attach(survivor, "after-first-restore");
        restored.close();
        survivor.close();
        SwarmNode again = put(SwarmNode.restore(config("m1", 4, "third disk"), backup));
        SwarmNode rejoined = put(SwarmNode.rejoin(config("survivor", 2), at(4)));
        // Both restores may continue at about the same address, which the first one has given to a service.
        var services = rejoined.network(NETWORK).services();
        await(() -> services.all().toString(), () -> services.all().isEmpty());
        attach(rejoined, "after-second-restore");
        assertThat(allocations(again)).contains("after-second-restore");
    }

    @Test
    void allHostsGetNewAddressesWithOneManager() throws IOException {
        SwarmNode manager = init();
        List<IpAddress> before = addresses(attach(join(manager, "w", 2), "db"));
        String id = manager.swarm().setLabels("w", Map.of("rack", "7")).id();
        closeAll();

        SwarmNode moved = put(SwarmNode.resume(config("m1", 11)).orElseThrow());
        put(SwarmNode.init(config("stranger", 13)));
        assertThatThrownBy(() -> SwarmNode.rejoin(config("w", 12), at(13)))
                .hasMessageContaining("not issued by this swarm");
        SwarmNode worker = put(SwarmNode.rejoin(config("w", 12), at(11)));

        assertThat(addresses(attach(worker, "db"))).isEqualTo(before);
        assertThat(addresses(attach(worker, "new"))).isNotEqualTo(before);
        assertThat(moved.swarm().member("w").id()).isEqualTo(id);
        assertThat(moved.swarm().member("w").labels()).containsEntry("rack", "7");
        await(() -> "no gossip", () -> moved.overlay().peers().find("w").isPresent());
    }

    @Test
    void aDamagedKeyRingIsReplaced() throws IOException {
        init();
        Path ring = directory.resolve("m1/ring");
        await(() -> Files.exists(ring));
        closeAll();
        Files.writeString(ring, "garbage");

        SwarmNode again = put(SwarmNode.resume(config("m1", 1)).orElseThrow());

        assertThat(log).anyMatch(line -> line.contains("discarded") && line.contains(ring.toString()));
        assertThat(addresses(attach(again, "db"))).isNotEmpty();
        await(() -> Files.exists(ring));
    }
}
