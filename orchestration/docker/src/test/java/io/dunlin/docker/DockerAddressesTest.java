package io.dunlin.docker;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.docker.dns.ContainerDns;
import io.dunlin.docker.engine.ContainerNames;
import io.dunlin.docker.engine.Engine;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NetworkSpec.Encryption;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsConfig;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests addresses that Docker requests, releases, leaks or requests twice, on a standalone node. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DockerAddressesTest {
    private static final String ID = "8d9bd07c7be4";

    @TempDir
    private Path directory;

    private final List<String> lines = new ArrayList<>();
    private FakeDaemon daemon;
    private OverlayNode node;
    private DockerState state;
    private DockerNetworks networks;
    private Attachments attachments;
    private OrphanCleaner tidying;

    private final List<String> idle = new CopyOnWriteArrayList<>();
    private final Set<String> inSwarm = ConcurrentHashMap.newKeySet();

    private final class Recording implements Participation {
        private final Participation real;

        Recording(Participation real) {
            this.real = real;
        }

        @Override
        public OverlayNetwork join(NetworkSpec network) throws IOException {
            return real.join(network);
        }

        @Override
        public OverlayNetwork join(NetworkSpec network, NetworkOptions options) throws IOException {
            return real.join(network, options);
        }

        @Override
        public void leave(String network) {}

        @Override
        public void idle(String network) {
            idle.add(network);
        }

        @Override
        public boolean mayExistInSwarm(String network) {
            return inSwarm.contains(network);
        }
    }

    @BeforeEach
    void start() throws IOException {
        daemon = new FakeDaemon(directory);
        know("");
        node = OverlayNode.start(NodeConfig.named("n")
                .dataPath("127.0.79.1")
                .underlayMtu(1500)
                .pools(PoolsConfig.DEFAULT.ranges(PoolsConfig.DEFAULT.ranges().quarantine(Duration.ZERO)))
                .socket(NodeConfig.SocketKind.PORTABLE));
        state = new DockerState(directory.resolve("docker.json"));
        var engine = new Engine(new EngineClient(directory.resolve("docker.sock")));
        networks = new DockerNetworks(
                node.supervisor(), state, engine, new Recording(new NodeParticipation(node)), lines::add);
        var containers = new Containers(
                node.supervisor(),
                state,
                networks,
                engine,
                new ContainerDns(node.supervisor(), () -> 0, new ContainerNames(engine), _ -> true, lines::add),
                lines::add);
        attachments = new Attachments(state, networks, containers, new Random(1));
        var returning = new ContainerRestorer(node.supervisor(), state, networks, containers, engine, lines::add);
        tidying = new OrphanCleaner(state, networks, attachments, returning, engine, lines::add);
        networks.create(new DockerNetwork(ID, "10.5.0.0/29", "", Encryption.DEFAULT, false, false, 0, false, false));
    }

    @AfterEach
    void stop() throws IOException {
        networks.close();
        state.close();
        node.close();
        daemon.close();
    }

    /**
     * Sets the fake daemon's description of the network.
     *
     * @param containers the network's containers, as JSON object members
     */
    private void know(String containers) {
        daemon.answers.put("/networks/" + ID, "{\"Name\":\"backend\",\"Containers\":{" + containers + "}}");
    }

    private IpAddress reserve() throws IOException {
        return attachments.reserve(ID, List.of()).addresses().getFirst();
    }

    @Test
    void addressIsNotReusedUntilReleased() throws IOException {
        var all = new ArrayList<IpAddress>();
        for (int i = 0; i < 5; i++) { // a /29 without its network, gateway and broadcast addresses
            all.add(reserve());
        }
        assertThat(all).doesNotHaveDuplicates();
        assertThatThrownBy(this::reserve).isInstanceOf(IllegalStateException.class);

        attachments.release(ID, all.getFirst());
        attachments.release(ID, all.getFirst());
        assertThat(state.attachments()).hasSize(4);
    }

    @Test
    void aStaticAddressHasTheSameHolderAfterARestartButOnlyOneContainer() throws IOException {
        List<IpAddress> fixed = List.of(IpAddress.parse("10.5.0.5"));
        Attachment first = attachments.reserve(ID, fixed);
        assertThatThrownBy(() -> attachments.reserve(ID, fixed)).hasMessageContaining("10.5.0.5 is in use");

        attachments.remove(first);
        assertThat(attachments.reserve(ID, fixed)).isEqualTo(first);
    }

    @Test
    void addressesForStartingContainersAreUsedOrReleased() throws IOException {
        var starts = new ArrayList<Runnable>();
        for (int i = 0; i < 5; i++) {
            starts.add(attachments.expect(networks.overlay(ID)));
        }
        assertThatThrownBy(() -> attachments.expect(networks.overlay(ID))).isInstanceOf(IllegalStateException.class);
        var all = new ArrayList<>(List.of(reserve(), reserve())); // The subnet has only the spares left.

        starts.forEach(Runnable::run);
        all.addAll(List.of(reserve(), reserve(), reserve()));
        assertThat(all).doesNotHaveDuplicates();
        assertThatThrownBy(this::reserve).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void fullDiskLeaksNeitherAddressesNorSubnets() throws IOException {
        var all = new ArrayList<IpAddress>();
        for (int i = 0; i < 5; i++) {
            all.add(reserve());
        }
        Path inTheWay =
                Files.createDirectories(directory.resolve("docker.json.new").resolve("full"));
        var other = new DockerNetwork("other", "10.6.0.0/29", "", Encryption.DEFAULT, false, false, 0, false, false);
        assertThatThrownBy(() -> networks.create(other)).hasMessageContaining("docker.json");
        assertThatThrownBy(() -> attachments.release(ID, all.getFirst())).hasMessageContaining("docker.json");

        assertThat(networks.byPool("10.6.0.0/29")).isEmpty();
        assertThat(reserve()).isEqualTo(all.getFirst());
        Files.delete(inTheWay);
    }

    @Test
    void anEndpointHasOneReservationHoweverOftenItIsCreated() throws IOException {
        IpAddress address = reserve();

        Attachment created = attachments.create(ID, "e1", address);
        assertThat(attachments.create(ID, "e1", address)).isEqualTo(created);
        attachments.leave("e1");
        attachments.delete("e1");
        attachments.delete("e1");
        assertThatThrownBy(() -> attachments.join("e1", "/run/docker/netns/1"))
                .hasMessageContaining("start the container again");
    }

    @Test
    void leakedResourcesAreReleasedAfterTwoCleanupRuns() throws IOException {
        IpAddress used = reserve();
        attachments.create(ID, "e1", used);
        know("\"c1\":{\"Name\":\"web\",\"EndpointID\":\"e1\"}");
        reserve();

        tidying.reconcile();
        assertThat(state.attachments()).hasSize(2);
        tidying.reconcile();
        assertThat(state.attachments()).extracting(Attachment::endpoint).containsExactly("e1");

        daemon.answers.clear();
        tidying.reconcile();
        tidying.reconcile();
        assertThat(state.attachments()).isEmpty();
        assertThat(state.networks()).isEmpty();
    }

    @Test
    void aStandInIsIdleAfterItsLastContainerAndIsRemovedWithItsSwarmNetwork() throws IOException {
        inSwarm.add("shop");
        daemon.answers.put("/networks/s1", "{\"Name\":\"dunlin-shop\",\"Containers\":{}}");
        networks.create(
                new DockerNetwork("s1", "10.9.0.0/29", "shop", Encryption.DEFAULT, false, false, 0, true, false));
        Attachment first = attachments.reserve("s1", List.of());
        Attachment second = attachments.reserve("s1", List.of());

        attachments.remove(first);
        assertThat(idle).doesNotContain("shop");
        attachments.remove(second);
        tidying.reconcile();
        tidying.reconcile();
        assertThat(idle).containsOnlyOnce("shop");

        inSwarm.clear();
        tidying.reconcile();
        assertThat(daemon.deleted).isEmpty();
        tidying.reconcile();
        assertThat(daemon.deleted).containsExactly("/networks/s1");
        assertThat(new DockerState(directory.resolve("docker.json")).network("s1"))
                .hasValueSatisfying(saved -> assertThat(saved.isStandIn()).isTrue());
    }

    @Test
    void leavingTheSwarmRemovesTheStandInsButNotTheNetworksOfTheUser() throws IOException {
        daemon.answers.put("/networks/s1", "{\"Containers\":{\"c1\":{\"Name\":\"job\",\"EndpointID\":\"e1\"}}}");
        networks.create(
                new DockerNetwork("s1", "10.9.0.0/29", "shop", Encryption.DEFAULT, false, false, 0, true, false));

        tidying.removeStandIns();
        assertThat(daemon.posted).containsExactly("/networks/s1/disconnect");
        assertThat(daemon.deleted).containsExactly("/networks/s1");

        daemon.close();
        tidying.removeStandIns();
        assertThat(lines).anyMatch(line -> line.startsWith("cannot remove Docker's stand-in for network shop"));
    }

    @Test
    void aFailingCleanupIsReportedButAStoppedDaemonIsNot() throws IOException {
        daemon.answers.put("/networks/" + ID, "not JSON");
        tidying.reconcile();
        tidying.reconcile();
        assertThat(tidying.lastError().orElseThrow()).startsWith("cleanup of Docker's networks: ");
        assertThat(lines).containsOnlyOnce(tidying.lastError().orElseThrow());

        daemon.close();
        tidying.reconcile();
        assertThat(tidying.lastError()).isEmpty();
    }

    @Test
    void internalDockerNetworkRequiresAnInternalOverlay() {
        node.network(NetworkSpec.named("open").subnet("10.8.0.0/29"));
        state.put(new DockerNetwork("i1", "0.0.0.9", "open", Encryption.DEFAULT, true, false, 0, false, false));

        assertThatThrownBy(() -> networks.overlay("i1")).hasMessageContaining("not internal");
    }

    @Test
    void theOptionMulticastCreatesAMulticastOverlayAndIsStored() throws IOException {
        var network = new DockerNetwork("c1", "10.8.0.0/29", "cast", Encryption.DEFAULT, false, false, 0, false, true);
        state.put(network);

        assertThat(networks.overlay("c1").options().hasMulticast()).isTrue();
        assertThat(DockerNetwork.of(network.toJson())).isEqualTo(network);
    }

    @Test
    void anOverlayThatIsOpenedAgainAfterARestartKeepsItsEgressRules() throws IOException {
        GatewayRules rules = GatewayRules.DEFAULT
                .allow(List.of(Cidr.parse("192.0.2.0/24"), Cidr.parse("2001:db8::/32")))
                .deny(List.of(Cidr.parse("192.0.2.7/32")))
                .closePort(25)
                .closeHostPort(22)
                .openHostPort(5432);
        OverlayNetwork before = node.network(NetworkSpec.named("job"), NetworkOptions.DEFAULT.egress(rules));
        state.put(new DockerNetwork("j1", "0.0.0.9", "job", Encryption.DEFAULT, false, false, 0, false, false));
        var _ = networks.overlay("j1");
        before.close();

        var restarted = new DockerNetworks(
                node.supervisor(),
                new DockerState(directory.resolve("docker.json")),
                new Engine(new EngineClient(directory.resolve("docker.sock"))),
                new NodeParticipation(node),
                lines::add);

        assertThat(restarted.overlay("j1").options().egress()).contains(rules);
    }

    @Test
    void theOptionMulticastIsRefusedForAnOverlayWithoutIt() {
        node.network(NetworkSpec.named("plain").subnet("10.8.0.0/29"));
        state.put(new DockerNetwork("c1", "0.0.0.9", "plain", Encryption.DEFAULT, false, false, 0, false, true));

        assertThatThrownBy(() -> networks.overlay("c1")).hasMessageContaining("has no multicast");
    }

    @Test
    void meshNetworkIsRestoredBeforeTheDaemonIsUp() throws IOException {
        daemon.close();
        state.put(new DockerNetwork("m1", "10.7.0.0/29", "meshed", Encryption.DEFAULT, false, true, 0, false, false));

        networks.restore();
        await(() -> node.networks().stream()
                .anyMatch(network -> network.spec().name().equals("meshed")));
    }
}
