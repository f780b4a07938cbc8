package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output formats of the commands, against a stub node with canned responses. */
@Timeout(60)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class FormatTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private static final String MANAGER = """
            {"id":"n1","name":"host1","isSelf":true,"status":"ready","availability":"active","role":"manager","managerStatus":"leader",\
            "address":"192.0.2.1:2377","labels":{"rack":"7"},"since":"2026-01-31T12:00:00Z",\
            "hostname":"host1.example","os":"linux","architecture":"aarch64","engineLabels":{"disk":"ssd"}}""";
    private static final String WORKER = """
            {"id":"n2","name":"host2","isSelf":false,"status":"down","availability":"drain","role":"worker","managerStatus":"",\
            "address":"","labels":{},"since":"2026-01-31T12:00:01Z"}""";
    private static final String NETWORK = """
            {"name":"backend","vni":4096,"subnets":["10.0.0.0/24"],"mtu":1450,"encrypted":true,"internal":false,"endpoints":1,"madeBy":"command"}""";
    private static final String ENDPOINT = """
            {"network":"backend","name":"db","addresses":["10.0.0.2"],"device":"eth0","namespace":"/run/netns/db","madeBy":"file"}""";
    private static final String SERVICE = """
            {"network":"backend","name":"web","mode":"vip","vips":["10.0.0.3"],"ports":["80:8080/tcp"],"strategy":"round-robin","prefersLocal":false,\
            "health":null,"maker":"host1","nodes":["host1"],"backends":[],"Endpoint":{"Ports":[]}}""";

    private static final Map<String, String> ANSWERS = Map.of(
            "swarm", """
            {"swarm":"s1","node":"n1","name":"host1","role":"manager","managers":["192.0.2.1:2377"],"trouble":""}""",
            "nodes", "{\"nodes\":[" + MANAGER + "," + WORKER + "]}",
            "networks", "{\"networks\":[" + NETWORK + "]}",
            "endpoints", "{\"endpoints\":[" + ENDPOINT + "]}",
            "services", "{\"services\":[" + SERVICE + "]}",
            "inspect-service", "{\"services\":[" + SERVICE + "]}");

    @TempDir
    Path directory;

    private ServerSocketChannel node;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeEach
    void start() throws IOException {
        node = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        node.bind(UnixDomainSocketAddress.of(socket()));
        Thread.ofVirtual().start(this::serve);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private Path socket() {
        return directory.resolve("n.sock");
    }

    private void serve() {
        try {
            while (true) {
                try (var asking = node.accept();
                        var reader = new BufferedReader(Channels.newReader(asking, StandardCharsets.UTF_8))) {
                    String answer = ANSWERS.get(
                                    JSON.readTree(reader.readLine()).path("ask").asText()) + "\n";
                    asking.write(ByteBuffer.wrap(answer.getBytes(StandardCharsets.UTF_8)));
                }
            }
        } catch (ClosedChannelException e) {
            // the test is over
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String printed(String command) {
        out.getBuffer().setLength(0);
        assertThat(Main.run(
                        new PrintWriter(out), new PrintWriter(err), (command + " --control " + socket()).split(" ")))
                .as(err.toString())
                .isZero();
        return out.toString().replace(System.lineSeparator(), "\n");
    }

    @Test
    void jsonHasOneObjectPerLine() {
        assertThat(printed("node ls --format json")).isEqualTo(MANAGER + "\n" + WORKER + "\n");
        assertThat(printed("network ls --format json")).isEqualTo(NETWORK + "\n");
        assertThat(printed("endpoint ls --format json")).isEqualTo(ENDPOINT + "\n");
        assertThat(printed("service ls --format json")).isEqualTo(SERVICE + "\n");
        assertThat(printed("network inspect --format json backend")).isEqualTo(NETWORK + "\n");
        assertThat(printed("service inspect --format=JSON web")).isEqualTo(SERVICE + "\n");
    }

    /** Scripts have relied on this format since the first release. */
    @Test
    void theFlagJsonPrintsTheWholeAnswer() throws IOException {
        for (String what : new String[] {"node", "network", "endpoint", "service"}) {
            JsonNode expected = JSON.readTree(ANSWERS.get(what + "s"));
            assertThat(JSON.readTree(printed(what + " ls --json"))).isEqualTo(expected);
            assertThat(JSON.readTree(printed(what + " ls --quiet --json"))).isEqualTo(expected);
        }
    }

    @Test
    void tablesAreHumanReadable() {
        assertThat(printed("node ls --format table"))
                .isEqualTo(printed("node ls"))
                .isEqualTo("""
                ID     HOSTNAME   STATUS   AVAILABILITY   MANAGER STATUS   VERSION
                n1 *   host1      Ready    Active         Leader           -
                n2     host2      Down     Drain          -                -
                """);
        assertThat(printed("network ls --format table")).isEqualTo("""
                NAME      VNI    SUBNETS       MTU    OPTIONS     ENDPOINTS   MADE BY
                backend   4096   10.0.0.0/24   1450   encrypted   1           command
                """);
    }

    @Test
    void quietPrintsIdentifiersForOtherCommands() {
        assertThat(printed("node ls -q")).isEqualTo("n1\nn2\n");
        assertThat(printed("network ls -q")).isEqualTo("backend\n");
        assertThat(printed("endpoint ls --quiet")).isEqualTo("db\n");
        assertThat(printed("service ls -q")).isEqualTo("web\n");
    }

    @Test
    void infoAsJsonMatchesTheText() throws IOException {
        assertThat(printed("info --format json").lines()).hasSize(1);
        assertThat(JSON.readTree(out.toString()).fieldNames())
                .toIterable()
                .containsExactly(
                        "version",
                        "java",
                        "system",
                        "socket",
                        "encryption",
                        "missing",
                        "devices",
                        "privileges",
                        "controlSockets",
                        "interfaces",
                        "swarm");
    }

    @Test
    void infoShowsTheSwarm() {
        assertThat(printed("info"))
                .contains(
                        "swarm            active, ID s1",
                        "node host1 (n1), manager",
                        "nodes: 1 of 2 ready; managers: 1 of 1 reachable");
    }

    @Test
    void nodeInspectShowsWhatConstraintsMatch() {
        assertThat(printed("node inspect host1"))
                .containsOnlyOnce("host name: ")
                .contains("host name: host1.example", "platform: linux/aarch64", "engine labels: {disk=ssd}");
    }

    @Test
    void versionNeedsNoNode() {
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(err), "version"))
                .isZero();
        assertThat(out.toString()).startsWith("overlay-node unpackaged").contains("Java " + Runtime.version());
    }

    @ParameterizedTest
    @ValueSource(strings = {"node ls", "node inspect self", "network ls", "endpoint ls", "service inspect web", "info"})
    void anUnknownFormatIsRejectedWithTheValidOnes(String command) {
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(err), (command + " --format yaml").split(" ")))
                .isEqualTo(2);
        assertThat(err.toString().lines())
                .containsExactly("Invalid value for option '--format': expected one of [JSON, TABLE] (case-insensitive)"
                        + " but was 'yaml' (see overlay-node " + command.replaceFirst(" (self|web)$", "")
                        + " --help)");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aTemplateIsRejectedWhereDockerHasNoSuchCommand() {
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(err), "endpoint", "ls", "--format", "{{.Name}}"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("expected one of [JSON, TABLE]");
    }

    @Test
    void twoFormatsCannotBeCombined() {
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(err), "node", "ls", "--json", "--format", "table"))
                .isEqualTo(2);
        assertThat(err.toString().lines())
                .containsExactly("--json and --format table cannot be combined: use only one");
    }
}
