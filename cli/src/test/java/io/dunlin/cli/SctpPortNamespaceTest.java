package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests published SCTP ports in a swarm. The programs use usrsctp, a user-space SCTP stack on raw sockets:
 * <pre>
 * h1 manager, sctp one   h2 sctp two   h3 no workload   client 203.0.113.10 and 203.0.113.11
 *      └──────────────────────┴── 192.168.39.0/24 ──┴──────────────────┘
 * </pre>
 */
@Tag("slow")
class SctpPortNamespaceTest {
    private static final String CLIENT = "203\\.0\\.113\\.1[01]";
    private static final List<String> NAMES = List.of("one", "two");

    private SwarmLab swarm;
    private NamespaceLab lab;
    private String program;

    @TempDir
    private Path directory;

    @BeforeEach
    void setUp() throws IOException {
        Assumptions.assumeTrue(
                Files.exists(Path.of("/usr/include/usrsctp.h")), "no usrsctp: libusrsctp-dev is not installed");
        swarm = SwarmLab.start(directory, "bash", "gcc", "python3");
        lab = swarm.namespaces();
        Path source = directory.resolve("sctp.c");
        try (InputStream text = Objects.requireNonNull(getClass().getResourceAsStream("sctp.c"))) {
            Files.copy(text, source);
        }
        program = directory.resolve("sctp").toString();
        Program.run(NamespaceLab.SHORT, List.of("gcc", "-o", program, source.toString(), "-lusrsctp", "-lpthread"))
                .orFail();
        lab.ip("h3", "address", "add", "2001:db8::3/64", "dev", NamespaceLab.UNDERLAY, "nodad");
        lab.ip(SwarmLab.CLIENT, "address", "add", "2001:db8::10/64", "dev", NamespaceLab.UNDERLAY, "nodad");
        lab.ip(SwarmLab.CLIENT, "address", "add", "203.0.113.11/24", "dev", NamespaceLab.UNDERLAY);
    }

    @AfterEach
    void tearDown() {
        if (swarm != null) {
            swarm.close();
        }
    }

    /**
     * Starts an SCTP server as a backend. It needs a default route, because a raw socket has no source address when the
     * kernel looks up the route to a client.
     */
    private void serve(int number) {
        String workload = swarm.host(number).workload();
        String name = NAMES.get(number - 1);
        swarm.attach(number, name, "echo");
        for (String[] route : new String[][] {{"-4", "10.1.0.0/24"}, {"-6", "fd00:1::/64"}}) {
            String command = "ip " + route[0] + " route add default dev $(ip " + route[0] + " -o route show " + route[1]
                    + " | sed 's/.* dev \\([^ ]*\\).*/\\1/')";
            lab.run(workload, "bash", "-c", command).orFail();
        }
        lab.start(workload, program, "serve", "5001", name);
    }

    /**
     * Sends two messages on one association and returns the server's replies, or an empty list if the association
     * fails.
     */
    private List<String> call(String address, int port, int bytes) {
        return lab.run(
                        SwarmLab.CLIENT,
                        "timeout",
                        "5",
                        program,
                        "call",
                        address,
                        String.valueOf(port),
                        String.valueOf(bytes))
                .output()
                .lines()
                .toList();
    }

    private void awaitAnswers(String address, int port, int bytes, String client, List<String> servers) {
        var seen = new TreeSet<String>();
        await(swarm::logTails, () -> {
            List<String> answers = call(address, port, bytes);
            if (answers.size() != 2) {
                return false;
            }
            assertThat(answers.getFirst()).matches("\\w+ " + client + " \\d+ " + bytes);
            assertThat(answers.getLast()).isEqualTo(answers.getFirst());
            seen.add(answers.getFirst().split(" ", -1)[0]);
            return seen.containsAll(servers);
        });
        assertThat(seen).containsExactlyElementsOf(servers);
    }

    /**
     * A script that sends INITs from more addresses and ports than a node tracks for half-open associations. It ignores
     * the replies.
     */
    private static final String FLOOD = """
            import socket, struct, sys
            table = []
            for i in range(256):
                for _ in range(8):
                    i = i >> 1 ^ (0x82f63b78 if i & 1 else 0)
                table.append(i)
            def checksum(data):
                crc = 0xffffffff
                for byte in data:
                    crc = crc >> 8 ^ table[(crc ^ byte) & 0xff]
                return struct.pack('<I', crc ^ 0xffffffff)
            raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
            to = socket.inet_aton(sys.argv[1])
            chunk = struct.pack('!BBHIIHHI', 1, 0, 20, 1, 65536, 1, 1, 1)
            for i in range(30000):
                ports = struct.pack('!HHI', 1024 + i // 100, int(sys.argv[2]), 0)
                init = ports + checksum(ports + bytes(4) + chunk) + chunk
                source = socket.inet_aton('203.0.113.%d' % (100 + i % 100))
                ip = struct.pack('!BBHHHBBH4s4s', 0x45, 0, 20 + len(init), 0, 0, 64, 132, 0, source, to)
                raw.sendto(ip + init, (sys.argv[1], 0))
            """;

    /**
     * Asserts that an established association keeps its backend during an INIT flood and while that backend drains, and
     * that new associations go to the other backend.
     */
    private void holdAndDrain(String address, int port) throws IOException {
        Process held = lab.start(SwarmLab.CLIENT, program, "hold", address, String.valueOf(port), "10");
        try (BufferedReader answers = held.inputReader();
                Writer lines = held.outputWriter()) {
            String first = answers.readLine();
            String backend = first.split(" ", -1)[0];
            int number = NAMES.indexOf(backend) + 1;
            String flood =
                    Files.writeString(directory.resolve("flood.py"), FLOOD).toString();
            lab.run(SwarmLab.CLIENT, "python3", flood, address, String.valueOf(port))
                    .orFail();
            swarm.host(number).command("service", "drain", "echo", backend);
            String other = NAMES.get(2 - number);
            await(
                    swarm::logTails,
                    () -> IntStream.range(0, NAMES.size())
                            .allMatch(_ -> call(address, port, 10).toString().startsWith("[" + other)));
            lines.write('\n');
            lines.flush();
            assertThat(answers.readLine()).isEqualTo(first);
        }
    }

    @Test
    void associationsReachBackendsWithTheClientAddress() throws Exception {
        swarm.createNetwork();
        assertThat(swarm.host(1)
                        .command(
                                "service",
                                "create",
                                "--network",
                                "backend",
                                "--publish",
                                "5000:5001/sctp",
                                "--publish",
                                "published=5002,target=5001,protocol=sctp,mode=host",
                                "echo"))
                .contains("*:5000->5001/sctp");
        serve(1);
        serve(2);
        awaitAnswers(Machine.address(3), 5000, 10, CLIENT, NAMES);
        awaitAnswers(Machine.address(1), 5000, 100_000, CLIENT, NAMES);
        awaitAnswers("2001:db8::3", 5000, 100_000, "2001:db8::10", NAMES);
        awaitAnswers(Machine.address(2), 5002, 10, CLIENT, List.of("two"));
        assertThat(swarm.host(1).command("service", "inspect", "--format", "json", "echo"))
                .contains("{\"Protocol\":\"sctp\",\"TargetPort\":5001,\"PublishedPort\":5000,"
                        + "\"PublishMode\":\"ingress\"}");
        holdAndDrain(Machine.address(3), 5000);
    }
}
