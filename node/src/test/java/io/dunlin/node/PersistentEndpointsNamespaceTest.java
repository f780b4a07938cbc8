package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dunlin.lb.Backend;
import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the namespace of a {@linkplain EndpointOptions#persistent persistent} endpoint sees of its node's restart. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PersistentEndpointsNamespaceTest {
    private static final NetworkSpec NETWORK =
            NetworkSpec.named("boxes").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");
    private static final EndpointOptions PERSISTENT = EndpointOptions.DEFAULT.persistent();

    private final List<OverlayNode> nodes = new ArrayList<>();
    private NodeOptions options = NodeOptions.DEFAULT;
    private Hosts hosts;
    private NamespaceLab lab;
    private Path files;

    @BeforeEach
    void createLab(@TempDir Path directory) {
        Hosts.assumePossible();
        hosts = new Hosts(1500);
        lab = hosts.lab().namespace("a").namespace("b");
        files = directory;
    }

    @AfterEach
    void tearDown() throws IOException {
        for (OverlayNode node : nodes) {
            node.close();
        }
        if (hosts != null) {
            hosts.close();
        }
    }

    private OverlayNetwork start(String name, int workers) throws IOException {
        nodes.add(OverlayNode.start(
                NodeConfig.named(name)
                        .dataPath("127.0.231." + (nodes.size() + 1))
                        .underlayMtu(1500)
                        .socket(SocketKind.LINUX)
                        .workers(workers)
                        .names(new NamesConfig(null, 5, files)),
                options));
        return nodes.getLast().network(NETWORK);
    }

    private OverlayNetwork restart(String name, int workers) throws IOException {
        nodes.getLast().close();
        return start(name, workers);
    }

    private EndpointSpec spec(String box) {
        return EndpointSpec.named(box).namespace(lab.path(box).toString());
    }

    /** Returns the interface's index, addresses, routes and rules, without what depends on its carrier. */
    private String configuration(String box) {
        String all = lab.ip(box, "-o", "address") + lab.ip(box, "route", "show", "table", "all") + lab.ip(box, "rule");
        return all.replaceAll("\\s+linkdown|\\s+$", "").replaceAll("\\s+", " ");
    }

    private Path resolvConf(String box) {
        return files.resolve(lab.path(box).getFileName()).resolve("resolv.conf");
    }

    private void assertReaches(String box, Endpoint target) {
        for (IpAddress address : target.spec().addresses()) {
            assertThat(hosts.reaches(box, address.toString()))
                    .as("%s reaches %s", box, address)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 3", "3, 1", "3, 2"})
    void theNextNodeAdoptsTheDevicesWithAnyNumberOfWorkers(int before, int after) throws Exception {
        OverlayNetwork first = start("host", before);
        first.attach(spec("a").service("web"), PERSISTENT.gateway());
        first.attach(spec("b"), PERSISTENT);
        String configured = configuration("a");
        assertThat(configured).contains("10.0.0.2/24", "fd00::2/64", "default dev dunlin0", "from 10.0.0.2");

        OverlayNetwork next = restart("host", after);
        assertThat(configuration("a")).isEqualTo(configured);
        assertThat(resolvConf("a")).content().contains("nameserver 10.0.0.1");

        // Without a state file, only the devices remember who had which address.
        Endpoint b = next.attach(spec("b"), PERSISTENT);
        Endpoint a = next.attach(spec("a").service("web"), PERSISTENT.gateway());
        assertThat(configuration("a")).isEqualTo(configured);
        assertReaches("a", b);
        assertThat(nodes.getLast().removeLeftovers())
                .isZero(); // This opens the backend, whose service is not declared.
        assertReaches("b", a);
        assertThat(resolvConf("a")).exists();

        a.close();
        assertThat(configuration("a")).doesNotContain("dunlin0", "10.0.0.2");
        assertThat(resolvConf("a").getParent()).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"1, 3, false", "3, 1, true"})
    void aWorkloadThatOutlivesItsNodeKeepsTheRoutesOfItsVpn(int before, int after, boolean yields) throws Exception {
        EndpointOptions outliving = EndpointOptions.DEFAULT.outlivingNode();
        outliving = yields ? outliving.gatewayUnlessRouted() : outliving.gateway();
        start("host", before).attach(spec("a"), outliving);
        lab.ip("a", "link", "add", "vpn0", "up", "type", "veth");
        lab.ip("a", "route", "add", "198.51.100.7", "dev", "dunlin0");
        lab.ip("a", "route", "replace", "default", "dev", "vpn0");
        String routes = lab.ip("a", "route").replace("linkdown ", "");

        OverlayNetwork next = restart("host", after);
        next.attach(spec("a"), outliving);

        assertThat(lab.ip("a", "route").replace("linkdown ", "")).isEqualTo(routes);
        assertReaches("a", next.attach(spec("b")));
    }

    @Test
    void socketsSeeNoErrorWhileNoNodeRuns() throws Exception {
        OverlayNetwork network = start("host", 1);
        network.attach(spec("a"), PERSISTENT);
        network.attach(spec("b"));
        nodes.getLast().close();

        for (String target : List.of("10.0.0.9", "fd00::9")) {
            send("a", target);
            assertThatThrownBy(() -> send("b", target)).hasMessageContaining("unreachable");
        }
    }

    private void send(String box, String target) throws IOException {
        try (DatagramSocket socket = NetworkNamespace.of(lab.path(box)).call(DatagramSocket::new)) {
            socket.send(new DatagramPacket(new byte[1], 1, InetAddress.getByName(target), 9));
        }
    }

    @Test
    void onlyTheNodesOwnLeftoversAreRemovedAndOnlyOnRequest() throws Exception {
        lab.namespace("other");
        start("neighbor", 1).attach(spec("other"), PERSISTENT);
        OverlayNetwork first = restart("host", 1);
        first.attach(spec("a"), PERSISTENT);
        first.attach(spec("b").service("web"), PERSISTENT);

        restart("host", 1);
        restart("host", 1).attach(spec("a"), PERSISTENT);
        assertThat(configuration("b")).contains("dunlin0", "from 10.0.0.3");
        assertThat(resolvConf("b")).exists();

        assertThat(nodes.getLast().removeLeftovers()).isOne();
        assertThat(configuration("b")).doesNotContain("dunlin0", "10.0.0.3", "fd00::3", "udp");
        assertThat(resolvConf("b").getParent()).doesNotExist();
        for (String box : List.of("a", "other")) {
            assertThat(configuration(box)).contains("dunlin0");
            assertThat(resolvConf(box)).exists();
        }
    }

    @Test
    void aLeftoverIsFoundInANamespaceThatOnlyAProcessHolds() throws Exception {
        Process workload = lab.start("a", "unshare", "--net", "sh", "-c", "echo ready; exec cat");
        assertThat(workload.inputReader().readLine()).isEqualTo("ready");
        start("host", 1).attach(EndpointSpec.named("a").pid(workload.pid()), PERSISTENT);
        Path interfaces = Path.of("/proc/" + workload.pid() + "/net/dev");

        restart("host", 1);
        assertThat(Files.readString(interfaces)).contains("dunlin0");
        assertThat(nodes.getLast().removeLeftovers()).isOne();
        assertThat(Files.readString(interfaces)).doesNotContain("dunlin0");
    }

    @Test
    void newAndAdoptedDevicesEndWithTheirNamespaces() throws Exception {
        start("host", 1).attach(spec("a"), PERSISTENT);
        OverlayNetwork next = restart("host", 1);
        List<Endpoint> endpoints = List.of(next.attach(spec("a"), PERSISTENT), next.attach(spec("b"), PERSISTENT));
        List<String> namespaces = List.of(inodeOf("a"), inodeOf("b"));
        assertThat(openFiles()).containsAll(namespaces);

        lab.remove("a");
        lab.remove("b");
        lab.namespace("a");
        for (Endpoint endpoint : endpoints) {
            await(() -> catchThrowable(endpoint::interfaceName) != null);
            endpoint.close();
        }
        assertThat(openFiles()).doesNotContainAnyElementsOf(namespaces);
        next.attach(spec("a"), PERSISTENT);
        assertThat(nodes.getLast().health().problems()).isEmpty();
    }

    @Test
    void aBackendWithoutItsDeviceIsUnhealthyAndAProblemUntilItIsDetached() throws Exception {
        OverlayNetwork network = start("host", 2);
        network.service(ServiceSpec.named("web"));
        Endpoint persistent = network.attach(spec("a").service("web"), PERSISTENT);
        Endpoint ordinary = network.attach(spec("b").service("web"));
        assertThat(healthyBackends(network)).isEqualTo(2);

        lab.remove("a");
        lab.ip("b", "link", "del", "dunlin0");
        await(() -> healthyBackends(network) == 0);
        NodeHealth health = nodes.getLast().health();
        await(() -> health.problems().stream()
                .map(Problem::subject)
                .toList()
                .containsAll(List.of("endpoint boxes/a", "endpoint boxes/b")));

        persistent.close();
        ordinary.close();
        assertThat(health.problems()).noneMatch(problem -> problem.subject().startsWith("endpoint"));
    }

    private static long healthyBackends(OverlayNetwork network) {
        return network.services().status("web").orElseThrow().backends().stream()
                .filter(backend -> backend.state() == Backend.State.HEALTHY)
                .count();
    }

    private String inodeOf(String box) throws IOException {
        return fileKey(lab.path(box));
    }

    private static String fileKey(Path path) {
        try {
            return Files.readAttributes(path, "unix:dev,ino").toString();
        } catch (IOException e) {
            return e.toString(); // The descriptor has just been closed.
        }
    }

    private static List<String> openFiles() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors.map(PersistentEndpointsNamespaceTest::fileKey).toList();
        }
    }

    @Test
    void aDeviceWhoseAddressHasANewHolderIsReplaced() throws Exception {
        Endpoint before = start("host", 1).attach(spec("a"), PERSISTENT);
        OverlayNetwork next = restart("host", 1);
        Endpoint holder = next.attach(spec("b").address("10.0.0.2").address("fd00::2"));
        assertThat(holder.spec().addresses()).isEqualTo(before.spec().addresses());

        assertReaches("b", next.attach(spec("a"), PERSISTENT));
        assertThat(configuration("a")).doesNotContain("10.0.0.2/", "fd00::2/");
    }

    @Test
    void aSelfAssigningNodeKeepsTheAddressesOfItsDevices() throws Exception {
        options = NodeOptions.DEFAULT.selfAssigning();
        start("host", 1).attach(spec("a").address("10.0.0.77").address("fd00::77"), PERSISTENT);
        String configured = configuration("a");

        restart("host", 1).attach(spec("a"), PERSISTENT);
        assertThat(configuration("a")).isEqualTo(configured);
    }

    @Test
    void aFailedAttachLeavesTheDeviceToTheNext() throws Exception {
        start("host", 1).attach(spec("a"), PERSISTENT);
        String configured = configuration("a");
        OverlayNetwork next = restart("host", 1);

        lab.run("a", "sysctl", "-w", "net.ipv6.conf.dunlin0.disable_ipv6=1");
        assertThatThrownBy(() -> next.attach(spec("a"), PERSISTENT)).hasMessageContaining("add address");
        lab.run("a", "sysctl", "-w", "net.ipv6.conf.dunlin0.disable_ipv6=0");
        next.attach(spec("a"), PERSISTENT);
        assertThat(configuration("a")).isEqualTo(configured);
    }

    @Test
    void closingTheNetworkDeletesTheDevices() throws Exception {
        OverlayNetwork network = start("host", 1);
        network.attach(spec("a"), PERSISTENT);
        network.attach(spec("b"));
        network.close();
        assertThat(lab.ip("a", "link") + lab.ip("b", "link")).doesNotContain("dunlin0");
        assertThat(files).isEmptyDirectory();
    }

    @Test
    void anEndpointThatCannotPersistIsRejected() throws Exception {
        OverlayNetwork network = start("host", 1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> network.attach(EndpointSpec.named("a").sockets(), PERSISTENT))
                .withMessageContaining("namespace(...)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> network.attach(spec("a"), PERSISTENT.looseDevice("loose0")))
                .withMessageContaining("outlivingNode()");
    }
}
