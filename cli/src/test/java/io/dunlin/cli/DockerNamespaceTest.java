package io.dunlin.cli;

import static io.dunlin.cli.DockerHost.EXTERNAL_ADDRESS;
import static io.dunlin.cli.DockerHost.EXTERNAL_NAME;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests containers on two {@linkplain DockerHost hosts} in one overlay network. Each test uses its own containers. The
 * first host has an ordinary resolv.conf, and the second is configured as with systemd-resolved.
 */
@Tag("slow")
class DockerNamespaceTest {
    private static final String READ_MAC = "cat /sys/class/net/eth0/address";
    private static final String OTHER_MAC = "92:00:00:00:00:07";

    @TempDir
    private static Path directory;

    private static final List<DockerHost> HOSTS = new ArrayList<>();
    private static NamespaceLab lab;

    @BeforeAll
    static void start() throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("curl", "dnsmasq", "dig");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        lab = new NamespaceLab(1500);
        HOSTS.add(new DockerHost(lab, directory, 1));
        HOSTS.add(new DockerHost(lab, directory, 2));
        two().useStubResolver();
        one().useNameServer(two().address());
        for (DockerHost host : HOSTS) {
            host.startNode();
            host.startDaemon();
            host.importBusybox();
        }
        create("backend");
        one().docker("network", "create", "bridged");
    }

    @AfterAll
    static void stop() {
        HOSTS.forEach(DockerHost::close);
        HOSTS.clear();
        if (lab != null) {
            lab.close();
        }
    }

    private static DockerHost one() {
        return HOSTS.getFirst();
    }

    private static DockerHost two() {
        return HOSTS.getLast();
    }

    /**
     * Creates a network on both hosts once they see each other. An earlier test may have restarted a node, and
     * partitioned hosts would allocate addresses independently.
     */
    private static void create(String network, String... options) {
        await(() -> HOSTS.stream().allMatch(host -> host.overlay("status").contains(" alive ")));
        var command = new ArrayList<>(List.of("network", "create", "--driver", "dunlin", "--ipam-driver", "dunlin"));
        command.addAll(List.of(options));
        command.add(network);
        HOSTS.forEach(host -> host.docker(command.toArray(String[]::new)));
    }

    private static void awaitAnswer(DockerHost host, String container, String url, String answer) {
        String command = "wget -qO- " + url;
        await(
                () -> url + ": " + host.exec(container, command) + one().logTail() + two().logTail(),
                () -> host.exec(container, command).equals(answer));
    }

    @Test
    void findEachOtherByNameAndByAlias() {
        one().serve("backend", "web", "--network-alias", "www", "--network-alias", "shop");
        two().serve("backend", "caller");

        awaitAnswer(two(), "caller", "http://web/", "web");
        awaitAnswer(two(), "caller", "http://www/", "web");
        awaitAnswer(two(), "caller", "http://SHOP.backend/", "web");
        awaitAnswer(one(), "web", "http://caller/", "caller");
    }

    @Test
    void resolveNamesOnOtherHostsFromTheirFirstInstruction() {
        one().serve("backend", "early1");
        two().serve("backend", "early2");
        awaitAnswer(one(), "early1", "http://early2/", "early2");
        awaitAnswer(two(), "early2", "http://early1/", "early1");
        String stubLog = two().stubResolverLog();

        assertThat(two().docker("run", "--rm", "--network", "backend", "busybox", "wget", "-qO-", "http://early1/"))
                .endsWith("early1");
        assertThat(one().docker("run", "--rm", "--network", "backend", "busybox", "wget", "-qO-", "http://early2/"))
                .endsWith("early2");
        assertThat(two().stubResolverLog().substring(stubLog.length())).doesNotContain("early1");
    }

    @Test
    void resolveDockersOwnNamesAndExternalOnesOverUdpAndTcp() {
        one().serve("backend", "far");
        two().serve("backend", "near");
        two().serve("backend", "custom", "--dns", two().address());
        awaitAnswer(two(), "near", "http://far/", "far");
        String shortId = two().docker("inspect", "--format", "{{.Id}}", "near").substring(0, 12);

        for (String transport : List.of("+notcp", "+tcp")) {
            for (String container : List.of("near", "custom")) {
                assertThat(dig(two(), container, transport, "far")).isEqualTo(address(one(), "far"));
                assertThat(dig(two(), container, transport, shortId)).isEqualTo(address(two(), "near"));
                assertThat(dig(two(), container, transport, EXTERNAL_NAME)).isEqualTo(EXTERNAL_ADDRESS);
            }
            assertThat(dig(one(), "far", transport, EXTERNAL_NAME)).isEqualTo(EXTERNAL_ADDRESS);
        }
    }

    private static String address(DockerHost host, String container) {
        return host.docker("inspect", "--format", "{{.NetworkSettings.Networks.backend.IPAddress}}", container);
    }

    /** Sends one query to Docker's resolver, from the container's network namespace. */
    private static String dig(DockerHost host, String container, String transport, String name) {
        String pid = host.docker("inspect", "--format", "{{.State.Pid}}", container);
        return host.run("nsenter", "-t", pid, "-n", "dig", "+short", "+tries=1", transport, "@127.0.0.11", name + ".")
                .output()
                .strip();
    }

    @Test
    void resolveAnAliasToTheContainerOnTheirOwnHostFirst() {
        one().serve("backend", "cache1", "--network-alias", "cache");
        two().serve("backend", "cache2", "--network-alias", "cache");
        awaitAnswer(two(), "cache2", "http://cache1/", "cache1");

        String local = address(two(), "cache2");
        await(() -> dig(two(), "cache2", "+notcp", "cache").equals(local));
    }

    @Test
    void keepDockersNamesWithoutTheNodeAndGetARemedyIfTheProxyCannotReturn() throws IOException {
        two().serve("backend", "blocker");
        String address = address(two(), "blocker");
        two().killNode();
        try {
            // A query is lost if it is sent while the kernel is still closing the dead node's sockets.
            await(() -> dig(two(), "blocker", "+notcp", "blocker").equals(address));
            two().docker("exec", "blocker", "httpd", "-p", "61053");
        } finally {
            two().startNode();
        }

        await(two()::logTail, () -> two().nodeLog().contains("container blocker cannot resolve names on other hosts"));
        Matcher remedy = Pattern.compile("\"--dns ([0-9.]+)\"").matcher(two().nodeLog());
        assertThat(remedy.find()).isTrue();
        assertThat(two().exec("blocker", "nslookup -type=a blocker. " + remedy.group(1)))
                .contains(address);
        two().docker("rm", "--force", "blocker");
    }

    @Test
    void neverGetAnAddressTwice() {
        for (int i = 0; i < 3; i++) {
            one().serve("backend", "left" + i);
            two().serve("backend", "right" + i);
        }
        String addresses = "{{range .Containers}}{{.IPv4Address}} {{end}}";
        List<String> all = HOSTS.stream()
                .flatMap(
                        host -> List.of(host.docker("network", "inspect", "--format", addresses, "backend")
                                        .split(" ", -1))
                                .stream())
                .toList();
        assertThat(all).hasSizeGreaterThanOrEqualTo(6).doesNotHaveDuplicates();
    }

    @Test
    void connectAndDisconnectWhileRunning() {
        create("second");
        one().serve("backend", "mover");
        two().serve("second", "watcher");

        one().docker("network", "connect", "--alias", "guest", "second", "mover");
        awaitAnswer(two(), "watcher", "http://mover/", "mover");
        awaitAnswer(two(), "watcher", "http://guest/", "mover");
        one().docker("network", "disconnect", "second", "mover");
        await(() -> !two().exec("watcher", "nslookup mover").contains("Name:"));
        one().docker("network", "connect", "second", "mover");
        awaitAnswer(two(), "watcher", "http://mover/", "mover");

        two().docker("rm", "--force", "watcher");
        one().docker("rm", "--force", "mover");
        HOSTS.forEach(host -> host.docker("network", "rm", "second"));
    }

    @Test
    void keepTheirNetworkWhenTheyAreRenamedAndAnotherGetsTheirName() {
        one().serve("backend", "blue");
        one().docker("rename", "blue", "former");
        one().serve("backend", "blue");

        assertThat(one().exec("former", "ip address show eth0")).contains("inet ");
        assertThat(one().exec("blue", "ip address show eth0")).contains("inet ");
    }

    @Test
    void publishPortsOnTheirHost() {
        one().serve("backend", "public", "--publish", "8080:80");

        assertThat(two().run("curl", "--silent", "--max-time", "5", "http://192.168.39.1:8080/")
                        .output())
                .isEqualToIgnoringWhitespace("public");
        Program.Result taken =
                one().run("docker", "run", "--network", "backend", "--publish", "8080:80", "busybox", "echo");
        assertThat(taken.output()).contains("8080");
        assertThat(taken.status()).isNotZero();
        one().docker("rm", "--force", "public");
        assertThat(two().run("curl", "--silent", "--max-time", "5", "http://192.168.39.1:8080/")
                        .status())
                .isNotZero();
    }

    @Test
    void publishPortsOnAllHostsIfTheNetworkHasAMesh() {
        create("meshed", "--opt", "mesh");
        one().serve("meshed", "shared", "--publish", "8088:80");

        for (DockerHost host : HOSTS) {
            String[] call = {"curl", "--silent", "--max-time", "5", "http://" + host.address() + ":8088/"};
            await(host::logTail, () -> two().run(call).output().strip().equals("shared"));
        }
        one().docker("rm", "--force", "shared");
        String[] call = {"curl", "--silent", "--max-time", "5", "http://192.168.39.2:8088/"};
        await(() -> one().run(call).status() != 0);
    }

    @Test
    void communicateInAnInternalEncryptedNetwork() {
        create("secret", "--internal", "--opt", "encrypted", "--subnet", "10.77.0.0/24");
        one().serve("secret", "vault");
        two().serve("secret", "agent");

        awaitAnswer(two(), "agent", "http://vault/", "vault");
        assertThat(two().exec("agent", "ip address show eth0")).contains("inet 10.77.0.");
        assertThat(one().docker("network", "inspect", "--format", "{{(index .IPAM.Config 0).Subnet}}", "secret"))
                .isEqualTo("10.77.0.0/24");
    }

    @Test
    void areEncryptedUnlessTheNetworkIsPlaintext() {
        create("insisting", "--opt", "encrypted=false");
        create("clear", "--opt", "plaintext");

        String mtu = "/sys/class/net/eth0/mtu";
        for (String network : List.of("backend", "insisting", "clear")) {
            assertThat(one().docker("run", "--rm", "--network", network, "busybox", "cat", mtu))
                    .endsWith(network.equals("clear") ? "1450" : "1408");
        }
    }

    /** Docker's bridge is the control. */
    @ParameterizedTest
    @ValueSource(strings = {"bridged", "backend"})
    void haveAMacAddressOfTheirOwnAndMayChangeIt(String network) {
        String client = network + "-client";
        String server = network + "-server";
        one().serve(network, client);
        one().serve(network, server, "--cap-add", "NET_ADMIN");
        assertThat(one().exec(client, READ_MAC)).isEqualTo(inspect(client, "MacAddress"));
        assertThat(one().exec(server, READ_MAC))
                .isEqualTo(inspect(server, "MacAddress"))
                .isNotEqualTo(inspect(client, "MacAddress"));

        assertThat(one().exec(server, "ip link set eth0 address " + OTHER_MAC + " && " + READ_MAC))
                .isEqualTo(OTHER_MAC);
        awaitAnswer(one(), client, "http://" + inspect(server, "IPAddress") + "/", server);
        one().docker("rm", "--force", client, server);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bridged", "backend"})
    void getTheMacAddressThatTheyAskFor(String network) {
        String version = one().docker("version", "--format", "{{.Server.APIVersion}}");
        Assumptions.assumeTrue(version.compareTo("1.44") >= 0, "Docker's CLI needs API 1.44 for --mac-address");
        String name = network + "-licensed";
        one().serve(network, name, "--mac-address", OTHER_MAC);

        assertThat(one().exec(name, READ_MAC)).isEqualTo(OTHER_MAC);
        String url = "http://" + inspect(name, "IPAddress") + "/";
        assertThat(one().docker("run", "--rm", "--network", network, "busybox", "wget", "-qO-", url))
                .endsWith(name);
        one().docker("rm", "--force", name);
    }

    private static String inspect(String container, String field) {
        return one().docker(
                        "inspect",
                        "--format",
                        "{{range .NetworkSettings.Networks}}{{." + field + "}}{{end}}",
                        container);
    }

    @Test
    void keepTheRoutesOfTheirVpnAfterANodeRestart() throws IOException {
        one().serve("backend", "tunneled", "--cap-add", "NET_ADMIN");
        two().serve("backend", "neighbor");
        awaitAnswer(two(), "neighbor", "http://tunneled/", "tunneled");
        String vpn = "ip route add 198.51.100.7 dev eth0 && ip route replace default via " + address(two(), "neighbor");
        String routes = one().exec("tunneled", vpn + " && ip route");
        assertThat(routes).contains("198.51.100.7");

        one().killNode();
        assertThat(one().exec("tunneled", "ip route get 192.0.2.1")).contains("via " + address(two(), "neighbor"));
        one().startNode();

        awaitAnswer(one(), "tunneled", "http://neighbor/", "neighbor");
        assertThat(one().exec("tunneled", "ip route")).isEqualTo(routes);
    }

    @Test
    void surviveRestartsOfNodeAndDaemon() throws IOException {
        one().serve("backend", "lasting", "--network-alias", "rock");
        two().serve("backend", "asker");
        awaitAnswer(two(), "asker", "http://rock/", "lasting");
        String address = one().exec("lasting", "ip address show eth0 | grep inet");

        one().killNode();
        one().startNode();
        awaitAnswer(two(), "asker", "http://rock/", "lasting");
        // The daemon starts this container before it serves its API.
        one().serve("backend", "revived", "--restart", "always");
        one().docker("stop", "-t", "0", "revived");
        one().killDaemon();
        one().startDaemon();
        awaitAnswer(two(), "asker", "http://lasting/", "lasting");
        awaitAnswer(two(), "asker", "http://revived/", "revived");
        one().docker("rm", "--force", "revived");
        one().killDaemon();
        one().killNode();
        one().startNode();
        one().startDaemon();
        awaitAnswer(two(), "asker", "http://rock/", "lasting");
        awaitAnswer(one(), "lasting", "http://asker/", "asker");
        assertThat(one().exec("lasting", "ip address show eth0 | grep inet").split(" ", -1)[1])
                .isEqualTo(address.split(" ", -1)[1]);

        one().docker("rm", "--force", "lasting");
        one().serve("backend", "lasting");
        awaitAnswer(two(), "asker", "http://lasting/", "lasting");
    }

    @Test
    void keepTheirDeviceInAMulticastNetworkAndLeaveNoneOnTheHost() throws IOException {
        create("group", "--opt", "multicast");
        one().serve("group", "member");
        two().serve("group", "speaker");
        awaitAnswer(two(), "speaker", "http://member/", "member");
        String index = "cat /sys/class/net/eth0/ifindex";
        String before = one().exec("member", index);

        one().killNode();
        one().startNode();
        awaitAnswer(one(), "member", "http://speaker/", "speaker");
        assertThat(one().exec("member", index)).isEqualTo(before);
        assertThat(one().exec("member", "ip route")).contains("default");

        // Docker moves such a device to the host if its container stops before the node has reattached it.
        one().run("ip", "tuntap", "add", "dlnleft", "mode", "tun").orFail();
        one().run("ip", "link", "set", "dlnleft", "alias", "dunlin:left").orFail();
        one().docker("rm", "--force", "member");
        assertThat(one().run("ip", "link").output()).doesNotContain("dunlin:");
    }

    @Test
    void leaveNoDeviceIfTheyAreRemovedWhileTheNodeIsDown() throws IOException {
        one().serve("backend", "leaver");
        one().killNode();
        try {
            // Docker retries its calls to the driver for a minute, and goes on with the removal without its client.
            one().run("timeout", "2", "docker", "rm", "--force", "leaver");
        } finally {
            one().startNode();
        }
        await(() -> !one().docker("ps", "-a").contains("leaver"));
        await(() -> !one().run("ip", "link").output().contains("dunlin:"));
    }

    @Test
    void resolveNamesInAnInternalNetworkAfterANodeRestart() throws IOException {
        create("closed", "--opt", "internal");
        one().serve("closed", "keeper");
        two().serve("closed", "seeker");
        awaitAnswer(two(), "seeker", "http://keeper/", "keeper");

        two().killNode();
        two().startNode();
        awaitAnswer(two(), "seeker", "http://keeper/", "keeper");
    }

    @Test
    void resolveExternalNamesInAnInternalNetworkOnlyIfTheyHaveAnother() {
        create("sealed", "--opt", "internal");
        two().serve("sealed", "inmate");
        String shortId =
                two().docker("inspect", "--format", "{{.Id}}", "inmate").substring(0, 12);
        await(() -> dig(two(), "inmate", "+notcp", shortId).startsWith("10."));

        two().serve("sealed", "cellmate", "--hostname", "cell7");
        two().docker("rename", "cellmate", "renamed");
        for (String name : List.of("cell7", "renamed")) {
            await(() -> dig(two(), "inmate", "+notcp", name).startsWith("10."));
        }

        for (String transport : List.of("+notcp", "+tcp")) {
            for (String name : List.of("confidential." + EXTERNAL_NAME, "confidential")) {
                assertThat(dig(two(), "inmate", transport, name)).isEmpty();
            }
        }
        assertThat(two().stubResolverLog()).doesNotContain("confidential");

        two().docker("network", "create", "local");
        two().docker("network", "connect", "local", "inmate");
        assertThat(dig(two(), "inmate", "+notcp", EXTERNAL_NAME)).isEqualTo(EXTERNAL_ADDRESS);
    }

    @Test
    void getTheirDefaultRouteBackIfItIsFlushedWhileTheNodeIsDown() throws IOException {
        one().serve("backend", "flushed", "--cap-add", "NET_ADMIN");
        two().serve("backend", "bystander");
        String route = one().exec("flushed", "ip route | grep -o 'default via [^ ]*'");
        await(() -> one().exec("flushed", "cat /sys/class/net/eth0/ifalias").contains("via="));

        one().killNode();
        assertThat(one().exec("flushed", "ip link set eth0 down && ip link set eth0 up && ip route"))
                .doesNotContain("default");
        one().startNode();

        awaitAnswer(one(), "flushed", "http://bystander/", "bystander");
        assertThat(one().exec("flushed", "ip route")).contains(route.strip());
    }

    @Test
    void keepTheirDefaultRouteAfterANodeRestart() throws IOException {
        create("alpha"); // sorts before "backend", so Docker prefers it
        one().serve("backend", "twofold");
        two().serve("backend", "witness");
        one().docker("network", "connect", "alpha", "twofold");
        String route = "ip route | grep default";
        assertThat(one().exec("twofold", route)).contains("dev eth1");

        one().killNode();
        one().startNode();
        await(
                () -> one().exec("twofold", "ip address; " + route),
                () -> one().exec("twofold", "ip address show eth0").contains("inet ") // eth0 is reattached after eth1
                        && one().exec("twofold", route).contains("dev eth1"));
        // The restarted node has no seed but itself. The next test needs it back in the cluster.
        awaitAnswer(one(), "twofold", "http://witness/", "witness");
    }

    @Test
    void stayAttachedWhenTheNetworkIsReconfigured() throws IOException {
        create("tuned");
        one().serve("tuned", "steady");
        assertThat(one().exec("steady", "ip link show eth0")).doesNotContain("mtu 1300");

        one().reload("networks: [{name: tuned, mtu: 1300}]");
        await(one()::logTail, () -> one().exec("steady", "ip link show eth0").contains("mtu 1300"));
    }

    @Test
    void aNetworkWithDockersDefaultIpamIsRejectedWithARemedy() {
        Program.Result refused = one().run("docker", "network", "create", "--driver", "dunlin", "other");

        assertThat(refused.status()).isNotZero();
        assertThat(refused.output()).contains("--ipam-driver dunlin").contains("ipam: {driver: dunlin}");
    }
}
