package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Program;
import io.dunlin.testkit.Transport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code overlay-node capture} against a node in this JVM. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class CaptureCommandTest {
    private static final String ADDRESS = "127.0.207.11";

    private final ReconcileLoop loop = new ReconcileLoop(Supervisor.standalone());
    private final StringWriter err = new StringWriter();
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path socket;
    private Path file;
    private OverlayNode node;
    private ControlServer server;
    private Endpoint web;
    private Endpoint db;

    @BeforeEach
    void start() throws IOException {
        socket = directory.resolve("own/n.sock");
        file = directory.resolve("out.pcapng");
        int port;
        try (var free = new DatagramSocket(0, InetAddress.ofLiteral(ADDRESS))) {
            port = free.getLocalPort();
        }
        node = OverlayNode.start(NodeConfig.named("n")
                .dataPath(ADDRESS)
                .port(port)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
        server = StandaloneControl.serve(node, loop, false, socket);
        assertThat(run("network", "create", "--subnet", "10.0.0.0/24", "backend"))
                .as(err::toString)
                .isZero();
        var network = node.networks().getFirst();
        web = network.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
        db = network.attach(EndpointSpec.named("db").address("10.0.0.3").inMemory());
    }

    @AfterEach
    void stop() throws IOException {
        processes.forEach(Program::kill);
        server.close();
        loop.close();
        node.close();
    }

    @Test
    void writesTheRequestedPacketsToAPrivateFile() throws Exception {
        var command =
                new FutureTask<>(() -> run("capture", "--endpoint", "db", "-c", "2", "-s", "34", "-w", "" + file));
        Thread.ofVirtual().start(command);
        await(err::toString, () -> err.toString().contains("capturing"));

        for (String text : List.of("first-packet", "second-packet", "third-packet")) {
            send(text);
        }

        assertThat(command.get()).isZero();
        assertThat(err.toString()).contains("2 packets captured, 0 dropped from the capture");
        assertThat(Files.readString(file, ISO_8859_1))
                .contains("first-", "second")
                .doesNotContain("third", "packet");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --network         | other | the node is not attached to network "other"
            --endpoint        | cache | (attached: web, db)
            --count           | 0     | invalid --count 0: expected 1 or more
            --snapshot-length | 65536 | invalid --snapshot-length 65536: expected 1 to 65535
            """)
    void aRejectedCaptureLeavesTheFileAsItWas(String flag, String value, String message) throws IOException {
        Files.writeString(file, "earlier");

        assertThat(run("capture", flag, value, "-w", file.toString())).isEqualTo(2);

        assertThat(err.toString()).contains(message);
        assertThat(file).hasContent("earlier");
    }

    @Test
    void aMissingDirectoryIsReported() {
        assertThat(run("capture", "-w", directory.resolve("none/out").toString()))
                .isEqualTo(2);
        assertThat(err.toString()).contains("its directory does not exist");
    }

    @Test
    @Tag("slow")
    void tsharkShowsEachPacketWhileTheCaptureIsRunning() throws Exception {
        assumeTrue(Program.isInstalled("tshark"), "tshark is not installed");
        // With "-i -", tshark reads the pipe through dumpcap, as Wireshark does.
        var tshark = new ProcessBuilder(
                "tshark -n -l -i - -T fields -e frame.interface_name -e ip.dst -e udp.length".split(" ", -1));
        tshark.environment().put("TMPDIR", directory.toString());
        processes.addAll(ProcessBuilder.startPipeline(List.of(process("-"), tshark)));
        BufferedReader messages = awaitStart();
        BufferedReader shown = processes.getLast().inputReader(UTF_8);

        send("one");
        assertThat(List.of(shown.readLine(), shown.readLine()))
                .containsExactly("web\t10.0.0.3\t11", "db\t10.0.0.3\t11");
        web.close();
        web = node.networks()
                .getFirst()
                .attach(EndpointSpec.named("late").address("10.0.0.2").inMemory());
        send("seven");
        assertThat(shown.readLine()).isEqualTo("late\t10.0.0.3\t13");

        processes.getFirst().toHandle().destroy();
        assertThat(messages.readLine()).isEqualTo("4 packets captured, 0 dropped from the capture");
        assertThat(processes.getLast().waitFor()).isZero();
    }

    @Test
    @Tag("slow")
    void theCaptureEndsWithoutAnErrorWhenItsReaderExits() throws Exception {
        processes.add(process("-").start());
        BufferedReader messages = awaitStart();

        processes.getFirst().getInputStream().close();
        send("one");

        assertThat(messages.readLine()).isEqualTo("capture stopped: the reader of standard output has exited");
        assertThat(processes.getFirst().waitFor()).isZero();
    }

    private ProcessBuilder process(String target) {
        return new ProcessBuilder(OwnProgram.command("capture", "--control", socket.toString(), "-w", target));
    }

    private BufferedReader awaitStart() throws IOException {
        BufferedReader messages = processes.getFirst().errorReader(UTF_8);
        assertThat(messages.readLine()).startsWith("capturing");
        return messages;
    }

    private void send(String text) throws InterruptedException {
        web.packets()
                .write(ByteBuffer.wrap(Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                        .carrying(Transport.udp(1, 2, text.getBytes(UTF_8)))
                        .bytes()));
        assertThat(db.packets().read(ByteBuffer.allocate(1500), Duration.ofSeconds(30)))
                .isPositive();
    }

    private int run(String... arguments) {
        String[] all = Stream.concat(Stream.of(arguments), Stream.of("--control", socket.toString()))
                .toArray(String[]::new);
        return Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err, true), all);
    }
}
