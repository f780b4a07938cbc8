package io.dunlin.runners.containers.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.docker.engine.EngineClient;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.FilterChain;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives two hosts the same {@code DOCKER-USER} chain. One forwards to a container, as Docker does, and is the control. The other has
 * the sockets of a node. Both publish port 80 as 5432.
 */
@Tag("slow")
class DockerFirewallNamespaceTest {
    /** The kernel delivers these packets before the sender's call returns, so only a busy machine needs time. */
    private static final int PATIENT_MILLIS = 10_000;

    private static final int BRIEF_MILLIS = 25;
    private static final List<String> HOSTS = List.of("docker", "node", "a", "b");
    private static final String UNKNOWN_RULE = "-A DOCKER-USER -m mark --mark 7 -j DROP";

    /** Each line has the calls that pass, and the rules. {@code >a} is a call to the host a, and {@code a>} is a call from it. */
    private static final String CASES = """
            a> b> >a >b | -j RETURN
            a> >a >b    | -i u0 ! -s {a} -m conntrack --ctstate NEW -j DROP
            a> b> >a    | -o u0 -d {b} -m conntrack --ctstate NEW -j REJECT
            a> >a       | -j BANS; -A BANS -s {b} -m comment --comment -j -j REJECT
            a> >a       | -i u0 ! -s {a} -j DROP
            >a >b       | -o docker_gwbridge -m conntrack --ctstate NEW -j DROP
            a> b> >a    | -i docker+ -d {b} -m conntrack --ctstate NEW -j DROP
            a> b> >a >b | -i docker0 -j DROP; -d {host} -j DROP
            a> b>       | -s {containers} -m conntrack --ctstate NEW -j DROP
            a> >a >b    | -s {a} -j RETURN; -d {containers} -m conntrack --ctstate NEW -j DROP
            >a >b       | -p tcp --dport 80 -j DROP; -p udp -m multiport --dports 7,79:81 -j DROP
            a> b> >a >b | -p tcp --dport 5432 -j DROP; -p udp --sport 5432 -j DROP
            a> b>       | -p tcp --dport 80 -j ACCEPT; -p udp --dport 80 -j ACCEPT; -m state --state NEW -j DROP
            a> >a >b    | -s {b} -m conntrack --ctorigdstport 5432 -j DROP
            >a >b       | -m conntrack --ctstate DNAT -j DROP
            a> b>       | -m conntrack --ctorigsrc {containers} -j DROP
            a>          | -m state --state ESTABLISHED -j ACCEPT; -j BANS; -j DROP; -A BANS -s {a} -j ACCEPT
            b>          | -m state --state ESTABLISHED -j RETURN; -s {b} -g BANS; -j DROP
            """;

    /** Each line has the IPv6 calls that pass, the IPv4 rules and the IPv6 rules. */
    private static final String IPV6_CASES = """
            >a >b       | -i u0 ! -s {a} -m conntrack --ctstate NEW -j DROP | -j RETURN
                        | -s {a} -j RETURN; -d {a} -j RETURN; -j REJECT | -j RETURN
            >a >b       | -j BANS; -A BANS -m iprange ! --src-range {a}-{b} -d {containers} -m state --state NEW -j DROP | -j RETURN
            >a >b       | ! -s {a} -m conntrack --ctorigdst {host} --ctorigdstport 5432 -j DROP | -j RETURN
            >a >b       | -s {a} -j ACCEPT; -p tcp --dport 80 -j DROP; -p udp --dport 80 -j DROP | -j RETURN
            a> b>       | -i docker_gwbridge ! -d {a} -m conntrack --ctstate NEW -j DROP | -j RETURN
            a> b> >a >b | -j BANS; -A BANS -s {b} -j REJECT; -d {b} -j DROP | -j RETURN
            a> b> >a >b | -p icmp --icmp-type 8 -j DROP; -p icmp --icmp-type 13 -j DROP; -f -j DROP | -j RETURN
            a> b> >a >b | -m recent --rcheck --name x --mask 255.255.255.0 -j DROP | -j RETURN
            >a          | -i u0 ! -s {a} -m state --state NEW -j DROP | -j BANS; -A BANS -s {b} -j DROP
            >a >b       | -i u0 ! -s {a} -m state --state NEW -j DROP | -m state --state INVALID -j DROP
            b> >a >b    | -i u0 ! -s {a} -m state --state NEW -j DROP | -i u0 ! -s {b} -m state --state NEW -j DROP
            b> >a >b    | -i u0 ! -s {a} -m state --state NEW -j DROP | -s {b} -j RETURN; -i u0 -m state --state NEW -j DROP
            b> >a >b    | -i u0 ! -s {a} -m state --state NEW -j DROP | -s {b} -j ACCEPT
            a> b> >a >b | -i u0 ! -s {a} -j DROP | -j ACCEPT
            a> b> >a >b | -j RETURN | -j RETURN
            """;

    @TempDir
    Path directory;

    private NamespaceLab lab;
    private String program = "iptables-nft";
    private FilteredSockets sockets = new FilteredSockets();
    private DockerFirewall firewall;
    private int lastSourcePort = 10_000;

    @BeforeEach
    void createHosts() {
        Optional<String> obstacle = NamespaceLab.obstacle("iptables-nft", "iptables-legacy");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        lab = new NamespaceLab(1500).namespace("container");
        for (String host : HOSTS) {
            int number = HOSTS.indexOf(host) + 1;
            lab.host(host, "192.0.2." + number + "/24", "2001:db8::" + number + "/64");
        }
        restart();
    }

    @AfterEach
    void deleteHosts() {
        if (lab != null) {
            lab.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "ip6tables-nft", "iptables-legacy", "ip6tables-legacy"})
    void rulesPassWhatTheyPassUnderDockerAndSpareTheHost(String iptables) throws IOException {
        program = iptables;
        forwardLikeDocker();
        publish("db", 5432);
        for (String line : CASES.lines().toList()) {
            String[] columns = line.split("\\|", 2);
            setRules("docker", columns[1]);
            setRules("node", columns[1]);
            update();
            assertThat(firewall.problems()).as(line).isEmpty();

            for (boolean isTcp : List.of(true, false)) {
                for (String peer : List.of("a", "b")) {
                    boolean isIn = columns[0].contains(peer + ">");
                    boolean isOut = columns[0].contains(">" + peer);
                    String what = line + (isTcp ? ": TCP, " : ": UDP, ") + peer;
                    expect(isIn, what + " to Docker", new Call(isTcp, peer, false, "docker", 5432, "container", 80));
                    expect(isIn, what + " to the node", new Call(isTcp, peer, false, "node", 5432));
                    expect(isOut, what + " from Docker", new Call(isTcp, "container", false, peer, 7000));
                    expect(isOut, what + " from the node", new Call(isTcp, "node", true, peer, 7000));
                }
                expect(true, line + ": to the host", new Call(isTcp, "b", false, "node", 80));
                expect(true, line + ": from the host", new Call(isTcp, "node", false, "b", 5432));
                expect(true, line + ": within the host", new Call(isTcp, "node", false, "node", 5432));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nft", "legacy"})
    void whatIpv4RulesCloseToUnlistedHostsIsClosedOverIpv6(String backend) throws IOException {
        publish("db", 5432);
        for (String line : IPV6_CASES.lines().toList()) {
            String[] columns = line.split("\\|", 3);
            program = "iptables-" + backend;
            setRules("node", columns[1]);
            program = "ip6tables-" + backend;
            setRules("node", columns[2]);
            update();
            assertThat(firewall.problems()).as(line).isEmpty();

            for (boolean isTcp : List.of(true, false)) {
                for (String peer : List.of("a", "b")) {
                    String what = line + (isTcp ? ": TCP, " : ": UDP, ") + peer;
                    expect(columns[0].contains(peer + ">"), what, new Call(isTcp, peer, false, "node", 5432));
                    expect(columns[0].contains(">" + peer), what, new Call(isTcp, "node", true, peer, 7000));
                }
                expect(true, line + ": to the host", new Call(isTcp, "b", false, "node", 80));
            }
        }
        assertThat(run("node", program + "-save")).doesNotContain(ChainCopy.PREFIX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void aRuleHoldsWhateverItsCommentIs(String iptables) throws IOException {
        program = iptables;
        publish("db", 5432);
        for (String comment : List.of(
                "ticket 7\nblock the scanner",
                "from a Windows file\r",
                "\n-A DOCKER-USER -j ACCEPT\nCOMMIT\n",
                "say \"no\"\n it's \\",
                "not dunlin-acknowledged")) {
            setRules("node", "-j BANS");
            addRule("BANS", "-s", address("b"), "-m", "comment", "--comment", comment, "-j", "DROP");
            update();

            assertThat(firewall.problems()).as(comment).isEmpty();
            expect(true, comment, new Call(true, "a", false, "node", 5432));
            expect(false, comment, new Call(true, "b", false, "node", 5432));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void aRuleThatCannotBeParsedIsAnObstacleOnlyWhereTheChainLeads(String iptables) throws IOException {
        program = iptables;
        for (String name : List.of("two\nlines", "\"open")) {
            setRules(
                    "node",
                    "-m comment --comment not-dunlin-acknowledged; -m comment --comment dunlin-acknowledged-not");
            addRule("BANS", "-m", "recent", "--rcheck", "--name", name, "-j", "DROP");
            update();
            assertThat(firewall.problems()).as(name).isEmpty();

            addRule("DOCKER-USER", "-j", "BANS");
            update();
            assertThat(firewall.problems()).as(name).singleElement().asString().contains(Rule.UNREADABLE);
        }
    }

    private void addRule(String... words) {
        lab.run(
                        "node",
                        Stream.concat(Stream.of(program, "-A"), Stream.of(words))
                                .toArray(String[]::new))
                .orFail();
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "ip6tables-legacy"})
    void acceptOpensNothingThatTheHostCloses(String iptables) throws IOException {
        program = iptables;
        publish("db", 5432);
        setRules("node", "-j ACCEPT");
        update();
        for (String table : List.of("filter", "security")) {
            run("node", program + " -t " + table + " -A INPUT -p tcp --dport 5432 -s " + address("b") + " -j DROP");
            run("node", program + " -t " + table + " -A OUTPUT -p tcp --dport 7000 -d " + address("b") + " -j DROP");
            update();

            expect(true, table, new Call(true, "a", false, "node", 5432));
            expect(false, table, new Call(true, "b", false, "node", 5432));
            expect(false, table, new Call(true, "node", true, "b", 7000));
            run("node", program + " -F INPUT");
            run("node", program + " -F OUTPUT");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "iptables-legacy"})
    void theCopyIsRepairedAndLastsOnlyAsLongAsTheRulesAndTheNode(String iptables) throws IOException {
        program = iptables;
        publish("db", 5432);
        setRules("node", "-j DROP");
        update();
        long version = in("node", () -> FilterChain.version("filter", "security"));
        expect(false, "at first", new Call(true, "a", false, "node", 5432));
        update();
        assertThat(in("node", () -> FilterChain.version("filter", "security")))
                .as("nothing is rewritten")
                .isEqualTo(version);

        run("node", program + " -t security -F");
        update();
        expect(false, "after a flush", new Call(true, "a", false, "node", 5432));

        restart(); // as after a crash
        setRules("node", "-j RETURN");
        update();
        assertThat(run("node", program + "-save")).doesNotContain(ChainCopy.PREFIX);

        setRules("node", "-j DROP");
        update();
        in("node", () -> {
            sockets.close();
            return true;
        });
        assertThat(run("node", program + "-save")).doesNotContain(ChainCopy.PREFIX);
    }

    @Test
    void aRuleThatCannotApplyKeepsOnlyNewPortsClosed() throws IOException {
        FilteredSockets.Gate old = publish("old", 5432);
        update();
        setRules("node", "-s {b} -j DROP; -m mark --mark 1 -j RETURN; " + UNKNOWN_RULE + "; -j DROP");
        FilteredSockets.Gate fresh = publish("new", 6379);
        update();

        assertThat(old.mayListen(5432)).isTrue();
        assertThat(fresh.mayListen(6379)).isFalse();
        assertThat(held()).containsOnly("new");
        assertThat(firewall.problems())
                .singleElement()
                .asString()
                .contains("--mark 0x1", "6379/tcp")
                .doesNotContain("5432");
        expect(true, "what the rule might permit", new Call(true, "a", false, "node", 5432));
        expect(false, "what another rule drops", new Call(true, "b", false, "node", 5432));

        restart();
        old = publish("old", 5432);
        fresh = publish("new", 6379);
        update();
        assertThat(old.mayListen(5432)).isTrue();
        assertThat(fresh.mayListen(6379)).isFalse();

        run("node", program + " -A DOCKER-USER -m comment --comment dunlin-acknowledged");
        update();
        assertThat(fresh.mayListen(6379)).isTrue();
        assertThat(held()).isEmpty();
        assertThat(firewall.problems()).isEmpty();
        expect(false, "what another rule drops", new Call(true, "b", false, "node", 6379));
    }

    @Test
    void noPortCountsAsOpenedWithoutTheList() throws IOException {
        Files.createFile(directory.resolve("docker.json"));
        restart();
        setRules("node", UNKNOWN_RULE);
        FilteredSockets.Gate old = publish("old", 5432);
        update();

        assertThat(old.mayListen(5432)).isFalse();
    }

    @Test
    void theNftablesBackendIsAProblemUntilItIsAcknowledged() throws IOException {
        try (var docker = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            docker.bind(UnixDomainSocketAddress.of(directory.resolve("docker.sock")));
            Thread.ofPlatform().daemon().start(new FutureTask<>(() -> answerInfo(docker) + answerInfo(docker)));
            var backend = new NftablesBackend(new EngineClient(directory.resolve("docker.sock")));
            firewall = new DockerFirewall(sockets, new OpenedPorts(directory), backend);
            assertThat(backend.refresh()).isTrue();
        }
        assertThat(firewall.problems()).singleElement().asString().contains("nftables backend");

        setRules("node", "-m comment --comment dunlin-acknowledged");
        update();
        assertThat(firewall.problems()).isEmpty();
    }

    private static int answerInfo(ServerSocketChannel server) throws IOException {
        try (SocketChannel client = server.accept()) {
            var _ = new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8))
                    .lines()
                    .anyMatch(String::isEmpty);
            return client.write(StandardCharsets.UTF_8.encode(
                    "HTTP/1.0 200 OK\r\n\r\n{\"FirewallBackend\": {\"Driver\": \"nftables+firewalld\"}}"));
        }
    }

    private void restart() {
        sockets = new FilteredSockets();
        firewall = new DockerFirewall(
                sockets,
                new OpenedPorts(directory),
                new NftablesBackend(new EngineClient(directory.resolve("docker.sock"))));
        sockets.filterWith(firewall);
    }

    private void update() throws IOException {
        in("node", () -> {
            firewall.update();
            return true;
        });
    }

    /** Publishes TCP and UDP, and returns the gate of TCP. */
    private Stream<String> held() {
        return sockets.ports().stream()
                .filter(port -> sockets.isHeld(port.service(), port.spec()))
                .map(FilteredSockets.Port::service);
    }

    private FilteredSockets.Gate publish(String service, int number) {
        List<FilteredSockets.Gate> gates = Stream.of(IpProtocol.TCP, IpProtocol.UDP)
                .map(protocol -> new PublishedPort(
                        protocol,
                        null,
                        number,
                        80,
                        true,
                        PublishedPort.tcp(1, 1).options()))
                .map(port -> sockets.gate(service, port, () -> {}))
                .toList();
        assertThat(gates).noneMatch(gate -> gate.mayListen(number));
        return gates.getFirst();
    }

    private void forwardLikeDocker() {
        String prefix = isIpv4() ? "172.18.0." : "fd64:756e:6c69::";
        String length = isIpv4() ? "/16" : "/64 nodad";
        run("docker", "ip link add docker_gwbridge up type veth peer name eth0 netns " + lab.path("container"));
        run("docker", "ip address add " + prefix + 1 + length + " dev docker_gwbridge");
        run("docker", "sysctl net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1");
        run("container", "ip link set eth0 up");
        run("container", "ip address add " + prefix + 2 + length + " dev eth0");
        run("container", "ip route add default via " + prefix + 1);
        run("docker", program + " -t nat -A POSTROUTING -s " + containers() + " -j MASQUERADE");
        for (String protocol : List.of("tcp", "udp")) {
            String target = isIpv4() ? prefix + "2:80" : "[" + prefix + "2]:80";
            run(
                    "docker",
                    program + " -t nat -A PREROUTING -i u0 -p " + protocol + " --dport 5432 -j DNAT --to " + target);
        }
    }

    private void setRules(String host, String rules) throws IOException {
        var table = new StringBuilder("*filter\n:DOCKER-USER - [0:0]\n:BANS - [0:0]\n-A FORWARD -j DOCKER-USER\n");
        for (String rule : rules.split(";", -1)) {
            table.append(rule.contains("-A ") ? "" : "-A DOCKER-USER ")
                    .append(rule.strip())
                    .append('\n');
        }
        String text = table.append("COMMIT\n")
                .toString()
                .replace("{a}", address("a"))
                .replace("{b}", address("b"))
                .replace("{host}", address(host))
                .replace("{containers}", containers());
        run(host, program + "-restore -w 5 " + Files.writeString(directory.resolve("rules"), text));
    }

    private boolean isIpv4() {
        return program.startsWith("iptables");
    }

    private String containers() {
        return isIpv4() ? "172.16.0.0/12" : "fd00::/8";
    }

    private String address(String host) {
        return (isIpv4() ? "192.0.2." : "2001:db8::") + (HOSTS.indexOf(host) + 1);
    }

    private String run(String host, String command) {
        return lab.run(host, command.split(" ", -1)).orFail().output();
    }

    private <T> T in(String host, Callable<T> code) throws IOException {
        return NetworkNamespace.of(lab.path(host)).call(code);
    }

    /** A call from a client to a host's port, which leads to a server's port. */
    private record Call(
            boolean isTcp, String client, boolean isEgress, String host, int port, String server, int serverPort) {
        Call(boolean isTcp, String client, boolean isEgress, String host, int port) {
            this(isTcp, client, isEgress, host, port, host, port);
        }
    }

    private void expect(boolean passes, String what, Call call) throws IOException {
        assertThat(failureOf(call, passes ? PATIENT_MILLIS : BRIEF_MILLIS))
                .as(what)
                .matches(failure -> failure.isEmpty() == passes);
    }

    private Optional<IOException> failureOf(Call call, int millis) throws IOException {
        var target = new InetSocketAddress(address(call.host()), call.port());
        FilteredSockets opener = call.isEgress() ? sockets : new FilteredSockets();
        try {
            if (call.isTcp()) {
                try (var _ = in(call.server(), () -> new ServerSocket(call.serverPort()));
                        SocketChannel client = in(call.client(), () -> opener.openEgress(SocketChannel::open))) {
                    client.socket().connect(target, millis);
                }
            } else {
                try (DatagramSocket server = in(call.server(), () -> new DatagramSocket(call.serverPort()));
                        DatagramSocket client =
                                in(call.client(), () -> opener.openEgress(() -> new DatagramSocket(null)))) {
                    client.bind(new InetSocketAddress(++lastSourcePort)); // An old flow would not be new.
                    var packet = new DatagramPacket(new byte[1], 1, target);
                    server.setSoTimeout(millis);
                    client.setSoTimeout(millis);
                    client.send(packet);
                    server.receive(packet);
                    server.send(packet);
                    client.receive(packet);
                }
            }
            return Optional.empty();
        } catch (SocketTimeoutException | SocketException e) {
            return Optional.of(e);
        }
    }
}
