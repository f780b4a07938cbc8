package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the ingress routing mesh in a swarm of three hosts, two of which run a backend. An external client connects to
 * each host:
 * <pre>
 * h1 manager, nginx web.1   h2 nginx web.2   h3 no workload   client 203.0.113.10, not a node
 *      └────────────────────────┴── 192.168.39.0/24 ──┴──────────────────┘
 * </pre>
 */
@Tag("slow")
class RoutingMeshNamespaceTest {
    private static final int REFUSED = 7; // curl's exit code
    private static final int BYTES = 50_000_000;

    private SwarmLab swarm;
    private NamespaceLab lab;

    @TempDir
    private Path directory;

    @BeforeEach
    void setUp() throws IOException {
        swarm = SwarmLab.start(directory, "bash", "curl", "nginx", "python3", "socat", "wrk");
        lab = swarm.namespaces();
    }

    @AfterEach
    void tearDown() {
        if (swarm != null) {
            swarm.close();
        }
    }

    private Machine host(int number) {
        return swarm.host(number);
    }

    private String logTails() {
        return swarm.logTails();
    }

    private static String url(int number, int port) {
        return "http://" + Machine.address(number) + ":" + port + "/";
    }

    private Program.Result curl(int number, int port) {
        return swarm.curl(url(number, port));
    }

    /** Returns the names of the backends that respond through a host's published port. */
    private String answers(int number, int port) {
        return String.join(" ", swarm.respondingBackends(url(number, port)));
    }

    private void awaitRefused(int number, int port) {
        await(this::logTails, () -> curl(number, port).status() == REFUSED);
    }

    @Test
    void everyHostForwardsToAllBackends() throws Exception {
        host(1).command("network", "create", "--attachable", "--opt", "encrypted", "backend");
        assertThat(host(1).command("service", "create", "--network", "backend", "--publish", "8080:80", "web"))
                .contains("published: *:8080->80/tcp");
        awaitRefused(3, 8080);
        swarm.serve(1);
        assertThat(answers(3, 8080)).isEqualTo("web.1");
        swarm.serve(2);
        for (int i = 1; i <= 3; i++) {
            int number = i;
            await(this::logTails, () -> answers(number, 8080).equals("web.1 web.2"));
        }
        for (int i = 1; i <= 3; i++) {
            assertThat(curl(i, 8080).orFail().output())
                    .as("the client address that the backend sees")
                    .endsWith(" " + SwarmLab.CLIENT_ADDRESS + "\n");
        }
        assertThat(host(1).command("service", "inspect", "--format", "json", "web"))
                .contains("\"Endpoint\":{\"Ports\":[{\"Protocol\":\"tcp\",\"TargetPort\":80,\"PublishedPort\":8080,"
                        + "\"PublishMode\":\"ingress\"}]}");

        Process other = lab.start("h2", "socat", "TCP-LISTEN:8081,fork,reuseaddr", "SYSTEM:true");
        await(() -> curl(2, 8081).status() != REFUSED);
        host(1).command("service", "update", "--publish-add", "8081:80", "--publish-add", "80", "web");
        assertThat(answers(1, 8081)).isEqualTo("web.1 web.2");
        assertThat(answers(3, 30_000)).isEqualTo("web.1 web.2");
        await(
                this::logTails,
                () -> host(2).command("status")
                        .contains("port 8081/tcp: the port is in use by another program on this host"));
        other.descendants().forEach(ProcessHandle::destroyForcibly);
        other.destroyForcibly();
        assertThat(answers(2, 8081)).isEqualTo("web.1 web.2");

        host(1).command("service", "update", "--publish-add", Machine.address(2) + ":8082:80", "web");
        assertThat(answers(2, 8082)).isEqualTo("web.1 web.2");
        awaitRefused(3, 8082);
        assertThat(host(3).command("status")).doesNotContain("waiting");

        host(1).command("service", "update", "--publish-rm", "8081:80", "web");
        awaitRefused(1, 8081);
        assertThat(answers(1, 8080)).isEqualTo("web.1 web.2");

        host(3).kill();
        host(3).start();
        assertThat(answers(3, 8080)).as("after a restart").isEqualTo("web.1 web.2");

        host(1).command("endpoint", "detach", "web.1");
        host(2).command("endpoint", "detach", "web.2");
        awaitRefused(3, 8080);
        host(1).command("service", "rm", "web");
        await(this::logTails, () -> !host(3).command("network", "ls").contains("backend"));
    }

    @Test
    void aBackendThatHasTheClientsAddressSeesTheIngressAddress() throws Exception {
        swarm.createNetwork();
        host(1).command("service", "create", "--network", "backend", "--publish", "8080:80", "web");
        swarm.serve(1);
        lab.ip(host(1).workload(), "address", "add", SwarmLab.CLIENT_ADDRESS + "/32", "dev", "lo");
        for (int number : new int[] {1, 3}) {
            await(this::logTails, () -> curl(number, 8080).output().contains(" 10.1.0."));
        }
    }

    @Test
    void largeDownloadsArriveCompleteAndDrainingLosesNoRequest() throws Exception {
        lab.ip("h3", "address", "add", "2001:db8::3/64", "dev", NamespaceLab.UNDERLAY, "nodad");
        lab.ip(SwarmLab.CLIENT, "address", "add", "2001:db8::10/64", "dev", NamespaceLab.UNDERLAY, "nodad");
        swarm.createNetwork();
        host(1).command("service", "create", "--network", "backend", "--publish", "8080:80", "web");
        for (int i = 1; i <= 2; i++) {
            Files.write(swarm.serve(i).resolve("big"), new byte[BYTES]);
        }
        await(this::logTails, () -> answers(3, 8080).equals("web.1 web.2"));
        assertThat(lab.run(SwarmLab.CLIENT, "curl", "--silent", "--max-time", "15", "http://[2001:db8::3]:8080/")
                        .orFail()
                        .output())
                .endsWith(" 2001:db8::10\n");
        String url = "http://" + Machine.address(3) + ":8080/";
        assertThat(lab.run(SwarmLab.CLIENT, Duration.ofMinutes(1), "bash", "-c", "curl --silent " + url + "big | wc -c")
                        .output()
                        .strip())
                .isEqualTo(String.valueOf(BYTES));
        assertThat(lab.run(
                                SwarmLab.CLIENT,
                                Duration.ofMinutes(1),
                                "curl",
                                "--silent",
                                "--limit-rate",
                                "20M",
                                "--output",
                                "/dev/null",
                                "--write-out",
                                "%{size_download}",
                                url + "big")
                        .output())
                .as("to a slow client")
                .isEqualTo(String.valueOf(BYTES));

        Process wrk = lab.start(
                SwarmLab.CLIENT,
                "wrk",
                "--threads",
                "1",
                "--connections",
                "20",
                "--duration",
                "8s",
                "--header",
                "Connection: close",
                url);
        host(1).command("service", "drain", "web", "web.1");
        host(1).command("service", "drain", "web", "web.1", "--resume");
        host(2).command("service", "drain", "web", "web.2");
        String report = new String(wrk.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(report).contains("Requests/sec").doesNotContain("Socket errors", "Non-2xx");
        assertThat(answers(3, 8080)).isEqualTo("web.1");
    }

    /**
     * A script that sends SYNs from many ports for five seconds and completes no handshake. It uses unassigned source
     * addresses, because the client's own TCP stack would reset connections that it did not open.
     */
    private static final String FLOOD = """
            import os, random, socket, struct, sys, time
            def checksum(data):
                total = sum(struct.unpack('!%dH' % (len(data) // 2), data))
                total = (total >> 16) + (total & 0xffff)
                return ~(total + (total >> 16)) & 0xffff
            raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
            to, sent, end = socket.inet_aton(sys.argv[1]), 0, time.monotonic() + 5
            while time.monotonic() < end:
                source = socket.inet_aton('203.0.113.%d' % random.randrange(100, 200))
                syn = struct.pack('!HHIIBBHHH', random.randrange(1024, 65536), int(sys.argv[2]), random.getrandbits(32), 0, 5 << 4, 2, 65535, 0, 0)
                check = checksum(source + to + struct.pack('!HH', 6, len(syn)) + syn)
                ip = struct.pack('!BBHHHBBH4s4s', 0x45, 0, 40, 0, 0, 64, 6, 0, source, to)
                raw.sendto(ip + syn[:16] + struct.pack('!H', check) + syn[18:], (sys.argv[1], 0))
                sent += 1
            print(sent)
            """;

    @Test
    void scalingAndASynFloodLoseNoRequestAndAKilledNodeIsAvoided() throws Exception {
        host(1).command("network", "create", "--attachable", "backend");
        host(1).command("service", "create", "--network", "backend", "--publish", "8080:80", "web");
        swarm.serve(1);
        assertThat(answers(3, 8080)).isEqualTo("web.1");

        Process wrk =
                lab.start(SwarmLab.CLIENT, "wrk", "-t1", "-c20", "-d15s", "-H", "Connection: close", url(3, 8080));
        swarm.serve(2);
        swarm.serve(3);
        await(this::logTails, () -> answers(3, 8080).equals("web.1 web.2 web.3"));
        String flood = Files.writeString(directory.resolve("flood.py"), FLOOD).toString();
        int sent = Integer.parseInt(lab.run(SwarmLab.CLIENT, "python3", flood, Machine.address(3), "8080")
                .orFail()
                .output()
                .strip());
        assertThat(sent).isGreaterThan(10_000);
        for (int i = 2; i <= 3; i++) {
            host(i).command("service", "drain", "web", "web." + i);
            host(i).command("endpoint", "detach", "web." + i);
        }
        assertThat(answers(3, 8080)).isEqualTo("web.1");
        assertThat(report(wrk)).doesNotContain("Socket errors", "Non-2xx");

        swarm.attach(2, "web.2", "web");
        await(this::logTails, () -> answers(3, 8080).equals("web.1 web.2"));
        host(2).kill();
        await( // some requests go to the killed node until it is declared dead
                this::logTails,
                () -> IntStream.range(0, 10).allMatch(_ -> curl(3, 8080).status() == 0));
        assertThat(answers(3, 8080)).isEqualTo("web.1");
    }

    private static String report(Process wrk) throws IOException {
        return new String(wrk.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void datagramsReachBackendsWithTheClientAddress() throws Exception {
        lab.ip("h3", "address", "add", "2001:db8::3/64", "dev", NamespaceLab.UNDERLAY, "nodad");
        lab.ip("h3", "address", "add", "192.168.39.33/24", "dev", NamespaceLab.UNDERLAY);
        lab.ip(SwarmLab.CLIENT, "address", "add", "2001:db8::10/64", "dev", NamespaceLab.UNDERLAY, "nodad");
        swarm.createNetwork("--opt", "encrypted");
        host(1).command(
                        "service",
                        "create",
                        "--network",
                        "backend",
                        "--publish",
                        "53:53/udp",
                        "--publish",
                        "published=54,target=53,protocol=udp,mode=host",
                        "--publish",
                        "7:7/udp",
                        "--publish",
                        "published=8,target=7,protocol=udp,mode=host",
                        "who");
        for (int i = 1; i <= 2; i++) {
            lab.start(
                    host(i).workload(),
                    "socat",
                    "UDP6-RECVFROM:53,fork,ipv6only=0",
                    "SYSTEM:echo who." + i + " $SOCAT_PEERADDR");
            lab.start(host(i).workload(), "socat", "-b", "65536", "UDP6-RECVFROM:7,fork,ipv6only=0", "PIPE");
            swarm.attach(i, "who." + i, "who");
        }
        for (String called : List.of(Machine.address(3), "192.168.39.33", Machine.address(1))) {
            awaitAnswer("UDP:" + called + ":53", "who.1 [0000:0000:0000:0000:0000:ffff:cb00:710a]"); // 203.0.113.10
            awaitAnswer("UDP:" + called + ":53", "who.2 [0000:0000:0000:0000:0000:ffff:cb00:710a]");
        }
        awaitAnswer("UDP6:[2001:db8::3]:53", "who.1 [2001:0db8:0000:0000:0000:0000:0000:0010]");
        awaitAnswer("UDP:" + Machine.address(2) + ":54", "who.2 [0000:0000:0000:0000:0000:ffff:cb00:710a]");
        assertThat(sendDatagram("UDP:" + Machine.address(3) + ":54"))
                .as("a host without a backend")
                .doesNotContain("who");
        for (int bytes : new int[] {4000, 20_000}) { // larger than the MTU, so the datagrams are fragmented
            awaitEcho("UDP:" + Machine.address(3) + ":7", bytes);
            awaitEcho("UDP6:[2001:db8::3]:7", bytes);
            awaitEcho("UDP:" + Machine.address(2) + ":8", bytes);
        }
    }

    /** This happens when a floating address moves. The first node is the backend's own. */
    @Test
    void aUdpClientKeepsItsPortWhenItMovesToAnotherNode() throws Exception {
        swarm.createNetwork();
        host(1).command("service", "create", "--network", "backend", "--publish", "514:7/udp", "log");
        lab.start(host(1).workload(), "socat", "UDP4-RECVFROM:7,fork", "SYSTEM:echo logged");
        swarm.attach(1, "log.1", "log");

        for (int i = 1; i <= 3; i++) {
            awaitAnswer("UDP:" + Machine.address(i) + ":514,sourceport=5140", "logged");
        }
    }

    private void awaitEcho(String to, int bytes) {
        String sent = directory.resolve("sent").toString();
        String command = "head -c " + bytes + " /dev/urandom > " + sent + "; socat -b 65536 -t 2 - " + to + " < " + sent
                + " | cmp - " + sent;
        await(
                this::logTails,
                () -> lab.run(SwarmLab.CLIENT, "bash", "-c", command).status() == 0);
    }

    private void awaitAnswer(String to, String expected) {
        await(this::logTails, () -> sendDatagram(to).contains(expected));
    }

    private String sendDatagram(String to) {
        return lab.run(SwarmLab.CLIENT, "bash", "-c", "echo | socat -t 2 - " + to)
                .output();
    }

    @Test
    void aHalfCloseLeavesTheOtherDirectionOpen() throws Exception {
        host(1).command("network", "create", "--attachable", "backend");
        host(1).command("service", "create", "--network", "backend", "--publish", "9000:9000", "count");
        lab.start(host(2).workload(), "socat", "TCP-LISTEN:9000,fork,reuseaddr", "SYSTEM:wc -c");
        swarm.attach(2, "count.1", "count");
        String count = "head -c 3000000 /dev/zero | socat -t 10 - TCP:" + Machine.address(3) + ":9000";
        await(
                this::logTails,
                () -> lab.run(SwarmLab.CLIENT, "bash", "-c", count)
                        .output()
                        .strip()
                        .equals("3000000"));
    }
}
