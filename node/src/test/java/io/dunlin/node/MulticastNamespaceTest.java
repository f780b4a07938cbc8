package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.node.network.endpoints.EndpointGroups;
import io.dunlin.node.state.multicast.MembershipReport.Change;
import io.dunlin.node.state.multicast.MembershipReport.Kind;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests multicast with Linux's own IGMP, MLD and sockets, behind TUN devices and behind a Linux VXLAN device. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MulticastNamespaceTest {
    private static final NetworkSpec NETWORK =
            NetworkSpec.named("cast").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");
    private static final NetworkOptions MULTICAST = NetworkOptions.DEFAULT.multicast();
    private static final List<String> GROUPS = List.of("239.1.2.3", "ff05::123", "ff02::123");

    /** Joins the groups in its arguments without naming an interface, and prints each datagram's source and length. */
    private static final String RECEIVER = """
            import socket, sys
            s = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
            s.bind(('::', 5007))
            for group in sys.argv[1:]:
                if ':' in group:
                    s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP,
                                 socket.inet_pton(socket.AF_INET6, group) + bytes(4))
                else:
                    s.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(group) + bytes(4))
            print('ready')
            while True:
                data, source = s.recvfrom(65535)
                print(source[0].replace('::ffff:', ''), len(data))
            """;

    /** Sends to a destination. Its arguments are the destination, the length and the segment size for UDP GSO, or 0. */
    private static final String SENDER = """
            import socket, sys
            s = socket.socket(socket.AF_INET6 if ':' in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
            s.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
            s.setsockopt(socket.IPPROTO_UDP, 103, int(sys.argv[3]))
            s.sendto(b'a' * int(sys.argv[2]), (sys.argv[1], 5007))
            """;

    private final LoopbackNodes loopback = new LoopbackNodes();
    private final List<OverlayNode> nodes = new ArrayList<>();
    private Hosts hosts;
    private NamespaceLab lab;

    @BeforeEach
    void createLab() {
        Hosts.assumePossible("python3", "bridge");
        hosts = new Hosts(1500);
        lab = hosts.lab();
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

    private OverlayNetwork start(int number) throws IOException {
        return start(number, true);
    }

    private OverlayNetwork start(int number, boolean hasOffloads) throws IOException {
        String name = "n" + number;
        nodes.add(loopback.start(loopback.config(name, "127.0.205.1" + number)
                .socket(SocketKind.LINUX)
                .offloads(hasOffloads)
                .gossip(loopback.gossip(name))));
        return nodes.getLast().network(NETWORK, MULTICAST);
    }

    /** Attaches a namespace through a TAP device if the number is odd, and otherwise through a TUN device. */
    private Endpoint attach(OverlayNetwork network, String name, int number) throws IOException {
        lab.namespace(name);
        return network.attach(
                EndpointSpec.named(name)
                        .address("10.0.0." + number)
                        .address("fd00::" + number)
                        .namespace(lab.path(name).toString()),
                number % 2 == 1 ? EndpointOptions.DEFAULT.tap() : EndpointOptions.DEFAULT);
    }

    private Process listen(String namespace, List<String> groups) throws IOException {
        var command = new ArrayList<>(List.of("python3", "-uc", RECEIVER));
        command.addAll(groups);
        Process receiver = lab.start(namespace, command.toArray(String[]::new));
        assertThat(receiver.inputReader().readLine()).isEqualTo("ready");
        return receiver;
    }

    private void send(String namespace, String destination, int length, int segmentSize) {
        lab.run(namespace, "python3", "-c", SENDER, destination, "" + length, "" + segmentSize)
                .orFail();
    }

    private static void assertHeard(List<Process> receivers, String source, int... lengths) throws IOException {
        for (Process receiver : receivers) {
            BufferedReader lines = receiver.inputReader();
            for (int length : lengths) {
                assertThat(lines.readLine()).isEqualTo(source + " " + length);
            }
        }
    }

    private static void awaitGroups(Endpoint endpoint, List<String> groups) {
        Set<IpAddress> expected =
                Set.copyOf(groups.stream().map(IpAddress::parse).toList());
        await(
                () -> endpoint.groups().joined().toString(),
                () -> endpoint.groups().joined().equals(expected));
    }

    @Test
    void datagramsFragmentsAndGsoPacketsReachMembersOnBothNodesUntilTheyLeave() throws Exception {
        OverlayNetwork one = start(1);
        OverlayNetwork two = start(2);
        attach(one, "sender", 2);
        Endpoint near = attach(one, "near", 3);
        Endpoint far = attach(two, "far", 4);
        List<Process> receivers = List.of(listen("near", GROUPS), listen("far", GROUPS));
        awaitGroups(near, GROUPS);
        GROUPS.forEach(group -> MulticastTest.awaitVteps(one, group, 1));
        await(() -> one.peers().count() == 1 && two.peers().count() == 2);

        for (String destination : List.of("239.1.2.3", "10.0.0.255", "255.255.255.255", "ff05::123", "ff02::123")) {
            String source = destination.contains(":") ? "fd00::2" : "10.0.0.2";
            send("sender", destination, 100, 0);
            send("sender", destination, 5000, 0);
            send("sender", destination, 2500, 1000);
            assertHeard(receivers, source, 100, 5000, 1000, 1000, 500);
        }

        // A container engine moves the device, which gives it a link-local address.
        lab.ip("sender", "address", "add", "fe80::abcd/64", "dev", "dunlin0", "nodad");
        send("sender", "ff02::123", 100, 0);
        send("sender", "ff02::123", 5000, 0);
        send("sender", "ff02::123", 2500, 1000);
        assertHeard(receivers, "fd00::2", 100, 5000, 1000, 1000, 500);

        receivers.getLast().destroyForcibly();
        awaitGroups(far, List.of());
        GROUPS.forEach(group -> MulticastTest.awaitVteps(one, group, 0));
    }

    @Test
    void linuxAnswersTheQueriesOfBothProtocols() throws Exception {
        OverlayNetwork network = start(1);
        Endpoint endpoint = attach(network, "member", 2);
        listen("member", GROUPS);
        awaitGroups(endpoint, GROUPS);

        // The node forgets two groups, and a blocked source in the third makes it send its queries. Linux
        // repeats its first report once, so only the second round proves that it answers.
        for (int round = 0; round < 2; round++) {
            List<Change> changes = List.of(
                    new Change(Kind.LEAVE, IpAddress.parse(GROUPS.get(0))),
                    new Change(Kind.LEAVE, IpAddress.parse(GROUPS.get(1))),
                    new Change(Kind.BLOCK, IpAddress.parse(GROUPS.get(2))));
            EndpointGroups groups = endpoint.attachment().groups();
            groups.directory().report(Objects.requireNonNull(groups.member()), changes, System.nanoTime());
            awaitGroups(endpoint, GROUPS);
        }
    }

    @Test
    void routesCoexistWithThoseOfAnotherNetworkAndAreRestored() throws Exception {
        attach(start(1), "both", 2);
        nodes.getFirst()
                .network(NetworkSpec.named("other").vni(5000).subnet("10.1.0.0/24"), MULTICAST)
                .attach(EndpointSpec.named("both")
                        .address("10.1.0.2")
                        .device("other0")
                        .namespace(lab.path("both").toString()));
        assertThat(lab.ip("both", "route", "get", "239.1.2.3")).contains("dev dunlin0");

        lab.ip("both", "link", "set", "dunlin0", "down");
        assertThat(lab.ip("both", "route", "get", "239.1.2.3")).contains("dev other0");
        lab.ip("both", "link", "set", "dunlin0", "up");
        await(() -> lab.ip("both", "route", "get", "239.1.2.3").contains("dev dunlin0"));
    }

    private EndpointSpec task(int number) {
        return EndpointSpec.named("task")
                .address("10.0.0." + number)
                .address("fd00::" + number)
                .service("web")
                .namespace(lab.path("task").toString());
    }

    private Endpoint attachOutliving(OverlayNetwork network, int number) throws IOException {
        return network.attach(task(number), EndpointOptions.DEFAULT.gateway().outlivingNode());
    }

    @Test
    void aWorkloadThatOutlivesItsNodeKeepsItsGroups() throws Exception {
        lab.namespace("task");
        Endpoint before = attachOutliving(start(1), 3);
        List<Process> receivers = List.of(listen("task", GROUPS));
        awaitGroups(before, GROUPS);
        nodes.removeLast().close();

        loopback.joinAt(""); // A backend would wait for the rules of a silent seed.
        OverlayNetwork network = start(2);
        Endpoint after = attachOutliving(network, 3);
        awaitGroups(after, GROUPS);
        attach(network, "sender", 2);
        send("sender", "239.1.2.3", 100, 0);
        assertHeard(receivers, "10.0.0.2", 100);
        send("sender", "ff05::123", 200, 0);
        assertHeard(receivers, "fd00::2", 200);
        assertThat(lab.ip("task", "rule")).contains("from 10.0.0.3");

        after.close();
        assertThat(lab.ip("task", "link")).doesNotContain("dunlin0");
    }

    @Test
    void aDeviceThatIsResumedWithoutOffloadsComputesItsChecksums() throws Exception {
        lab.namespace("task");
        attachOutliving(start(1), 3);
        nodes.removeLast().close();

        OverlayNetwork network = start(2, false);
        attachOutliving(network, 3);
        attach(network, "receiver", 2);
        List<Process> receivers = List.of(listen("receiver", List.of()));
        send("task", "10.0.0.2", 100, 0);
        assertHeard(receivers, "10.0.0.3", 100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeviceThatOutlivesItsNodeEndsWithItsNamespace(boolean isResumed) throws Exception {
        lab.namespace("task");
        if (isResumed) {
            attachOutliving(start(1), 3);
            nodes.removeLast().close();
        }
        Endpoint endpoint = attachOutliving(start(2), 3);
        assertThat(endpoint.interfaceName()).isEqualTo("dunlin0");

        lab.remove("task");
        lab.namespace("task");
        await(() -> catchThrowable(endpoint::interfaceName) != null);
        assertThatThrownBy(endpoint::interfaceName).hasMessageContaining("EBADFD");
    }

    @Test
    void aDeviceIsReplacedIfItHasOtherAddressesAndLeftAloneIfItIsInUse() throws Exception {
        lab.namespace("task");
        attachOutliving(start(1), 3);
        OverlayNetwork next = start(2);
        assertThatThrownBy(() -> attachOutliving(next, 4)).hasMessageContaining("EBUSY");
        nodes.removeFirst().close();
        assertThat(lab.ip("task", "address")).contains("10.0.0.3/24");

        attachOutliving(next, 4);
        assertThat(lab.ip("task", "address")).contains("10.0.0.4/24").doesNotContain("10.0.0.3/24");
    }

    @Test
    void aDeviceThatIsReplacedGetsItsDefaultRoutesAgain() throws Exception {
        lab.namespace("task");
        attachOutliving(start(1), 3);
        nodes.removeLast().close();

        start(2).attach(task(4), EndpointOptions.DEFAULT.gatewayUnlessRouted().outlivingNode());
        assertThat(lab.ip("task", "-4", "route")).contains("default dev dunlin0");
        assertThat(lab.ip("task", "-6", "route")).contains("default dev dunlin0");
    }

    @Test
    void anotherNetworkTakesTheDefaultRoutesOfADeviceThatIsNotResumed() throws Exception {
        lab.namespace("task");
        attachOutliving(start(1), 3);
        nodes.removeLast().close();

        start(2);
        nodes.getLast()
                .network(NetworkSpec.named("other")
                        .vni(5000)
                        .subnet("10.1.0.0/24")
                        .subnet("fd01::/64"))
                .attach(
                        EndpointSpec.named("task")
                                .address("10.1.0.2")
                                .address("fd01::2")
                                .device("other0")
                                .namespace(lab.path("task").toString()),
                        EndpointOptions.DEFAULT.gatewayUnlessRouted());
        assertThat(lab.ip("task", "route", "get", "192.0.2.1")).contains("dev other0");
        assertThat(lab.ip("task", "route", "get", "2001:db8::1")).contains("dev other0");
        assertThat(lab.ip("task", "link")).contains("dunlin0");
    }

    @Test
    void aDeviceThatWasLeftOnTheHostIsDeleted() throws Exception {
        lab.host("h1", "192.168.39.1/24").namespace("box");
        NodeConfig config = NodeConfig.named("a").dataPath("192.168.39.1").underlayMtu(1500);
        EndpointSpec spec = EndpointSpec.named("box").address("10.0.0.2").namespace(lab.path("box") + "");
        EndpointOptions options = EndpointOptions.DEFAULT.looseDevice("loose0").outlivingNode();
        NetworkNamespace host = NetworkNamespace.of(lab.path("h1"));
        try (OverlayNode first = hosts.start("h1", config)) {
            host.call(() -> first.network(NETWORK, MULTICAST).attach(spec, options));
        }
        assertThat(lab.ip("h1", "link")).contains("loose0");

        lab.ip("h1", "link", "set", "loose0", "up"); // A device that is up belongs to a workload in this namespace.
        hosts.start("h1", config).close();
        assertThat(lab.ip("h1", "link")).contains("loose0");

        lab.ip("h1", "link", "set", "loose0", "down");
        hosts.start("h1", config);
        assertThat(lab.ip("h1", "link")).doesNotContain("loose0");
    }

    @Test
    void aDeviceThatAContainerEngineMovesAndRenamesGetsItsRoutes() throws Exception {
        lab.host("h1", "192.168.39.1/24").namespace("box");
        String sandbox = lab.path("box").toString();
        OverlayNode node =
                hosts.start("h1", NodeConfig.named("a").dataPath("192.168.39.1").underlayMtu(1500));
        EndpointSpec spec = EndpointSpec.named("box").address("10.0.0.2").namespace(sandbox);
        Endpoint box = NetworkNamespace.of(lab.path("h1"))
                .call(() ->
                        node.network(NETWORK, MULTICAST).attach(spec, EndpointOptions.DEFAULT.looseDevice("loose0")));

        lab.ip("h1", "link", "set", "loose0", "netns", sandbox, "name", "eth1");
        lab.ip("box", "address", "add", "10.0.0.2/24", "dev", "eth1");
        lab.ip("box", "link", "set", "eth1", "up");

        await(() -> lab.ip("box", "route").contains("224.0.0.0/4 dev eth1"));
        listen("box", List.of("239.1.2.3"));
        awaitGroups(box, List.of("239.1.2.3"));
    }

    @Test
    void aLinuxVxlanPeerExchangesMulticastAndTheHostsOwnRoutesAreLeftAlone() throws Exception {
        lab.host("h1", "192.168.39.1/24").host("h2", "192.168.39.2/24");
        for (String command : List.of(
                "link add vx0 address 02:42:0a:00:00:09 type vxlan id 4096 local 192.168.39.2 dstport 4789 dev u0",
                "address add 10.0.0.9/24 dev vx0",
                "link set vx0 up",
                "route add 224.0.0.0/4 dev vx0")) {
            lab.ip("h2", command.split(" "));
        }
        lab.run("h2", "bridge", "fdb", "append", "00:00:00:00:00:00", "dev", "vx0", "dst", "192.168.39.1")
                .orFail();
        OverlayNetwork network = hosts.start(
                        "h1", NodeConfig.named("a").dataPath("192.168.39.1").underlayMtu(1500))
                .network(NETWORK, MULTICAST);
        network.remote(RemoteSpec.named("kernel").address("10.0.0.9").vtep("192.168.39.2"));
        Endpoint workload = attach(network, "w1", 2);
        network.attach(EndpointSpec.named("host")
                .address("10.0.0.3")
                .namespace(lab.path("h1").toString()));
        assertThat(lab.ip("h1", "route")).contains("10.0.0.0/24").doesNotContain("224.0.0.0", "255.255.255.255");

        Process kernel = listen("h2", List.of("239.0.0.9"));
        Process member = listen("w1", List.of("239.0.0.2"));
        awaitGroups(workload, List.of("239.0.0.2"));
        send("w1", "239.0.0.9", 100, 0);
        assertHeard(List.of(kernel), "10.0.0.2", 100);
        send("h2", "239.0.0.2", 2500, 1000);
        send("h2", "10.0.0.255", 200, 0);
        assertHeard(List.of(member), "10.0.0.9", 1000, 1000, 500, 200);
    }
}
