package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.RelayOptions;
import io.dunlin.overlay.input.InterfaceAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Tests that {@code run --check} rejects configurations with which startup would fail or hang, and that a failed start
 * reports its reason.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class RunCheckTest {
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    /**
     * Runs the check on a configuration and returns the exit code.
     *
     * @param lines the configuration lines, separated by semicolons; NET stands for the keys of a valid network, and
     *     ADDRESS for a valid data path address
     */
    private int check(String lines, String... options) throws IOException {
        String text = lines.startsWith("#")
                ? lines
                : "node: n\n" + (lines.contains("dataPath") ? "" : "dataPath: {ADDRESS}\n") + lines.replace("; ", "\n");
        Path file = Files.writeString(
                directory.resolve("node.yaml"),
                text.replace("NET", "name: b, vni: 5, subnets: [10.0.0.0/24]")
                        .replace("ADDRESS", "address: 192.0.2.1"));
        String[] arguments = Stream.concat(Stream.of("run", "--check", "--config", file.toString()), Stream.of(options))
                .toArray(String[]::new);
        return Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err, true), arguments);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            dataPath: {address: 0.0.0.0}                                                      | not a unicast address
            dataPath: {address: 224.0.0.5}                                                    | not a unicast address
            dataPath: {ADDRESS, socket: portable, workers: 2}                                 | supports one worker
            dataPath: {ADDRESS, socket: portable}; networks: [{NET, endpoints: [{name: e}]}]  | needs a TUN device
            dataPath: {ADDRESS, port: 7946}; gossip: {}                                       | both listen on UDP port 7946
            networks: [{NET, mtu: 65535}]                                                     | does not fit
            networks: [{NET, endpoints: [{name: e, gateway: true}]}]                          | node's own network namespace
            networks: [{NET, endpoints: [{name: e, device: "a%s"}]}]                          | printable ASCII
            networks: [{NET, endpoints: [{name: e, device: lo}]}]                             | device lo already exists
            networks: [{NET, endpoints: [{name: e, routes: [10.0.0.0/24]}]}]                  | own subnet
            networks: [{NET, endpoints: [{name: e, routes: [10.9.0.0/24, 10.9.0.0/24]}]}]     | specified twice
            networks: [{NET, remotes: [{name: r, addresses: [10.0.0.3], vtep: 224.0.0.1}]}]   | not a unicast address
            networks: [{name: b, subnets: [224.0.0.0/24]}]                                    | overlaps multicast
            networks: [{name: b, subnets: [169.254.0.0/24], endpoints: [{name: e}]}]          | overlaps link-local
            networks: [{name: b, subnets: [10.0.0.0/30], services: [{name: s}, {name: t}]}]   | needs 2 addresses
            dataPath: {ADDRESS, port: 5000}; networks: [{NET, services: [{name: s, publish: ["5000:53/udp"]}]}] | data-path port
            gossip: {}                                                                        | overlay-node keys create cluster.key
            networks: [{NET, encrypted: false}]                                               | plaintext: true
            gossip: {advertise: 0.0.0.0}                                                      | advertise a unicast address
            gossip: {join: ["192.0.2.2:0"]}                                                   | cannot join
            gossip: {join: ["fd00::2:7946"]}                                                  | write [fd00::2]:7946
            gossip: {listen: "fd00::2:17946"}                                                 | as in [fd00::2]:17946
            gossip: {advertise: "fd00::2:7000"}                                               | write [fd00::2]:7000
            names: {upstream: ["fd00::2:53"]}                                                 | write [fd00::2]:53
            metrics: "::1:9464"                                                               | write [::1]:9464
            gossip: {}; links: {tlsListen: 7946}                                              | TLS links and gossip both listen
            metrics: 9000; ui: "0.0.0.0:9000"                                                 | both listen on TCP port 9000
            pools: {stateFile: missing/pools}                                                 | does not exist
            pools: {stateFile: .}                                                             | not a regular file
            control: .                                                                        | is an existing directory
            """)
    void refusesAFileThatCannotWork(String lines, String reason) throws IOException {
        assertThat(check(lines)).isEqualTo(ExitCode.BAD_INPUT);
        assertThat(err.toString()).contains(reason).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --metrics | nonsense    | port is missing
            --ui      | 99999       | port 99999
            --dns     | fd00::1:53  | ambiguous
            --name    | a/b         | --name
            --state   | /dev/null   | not a directory
            """)
    void refusesAnOptionAlsoForANodeThatWaitsForASwarm(String option, String value, String reason) throws IOException {
        assertThat(check("# nothing yet", option, value)).isEqualTo(ExitCode.BAD_INPUT);
        assertThat(err.toString()).contains(reason);
    }

    @Test
    void acceptsWhatOnlyResemblesAMistake() throws IOException {
        assertThat(
                        check(
                                "metrics: \"127.0.0.1:9000\"; ui: \"127.0.0.2:9000\"; gossip: {join: [\"[fd00::2:7946]\"]}; plaintext: true; "
                                        + "networks: [{name: b, subnets: [169.254.0.0/24], endpoints: [{name: e, addresses: [169.254.0.2]}]}]"))
                .as(err::toString)
                .isZero();
    }

    @Test
    @Timeout(60)
    @Tag("slow")
    void aFailedStartExitsWithItsReason() throws IOException, InterruptedException {
        try (var taken = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Path file = Files.writeString(directory.resolve("node.yaml"), """
                    node: n
                    dataPath: {address: 127.0.0.1, port: %d, socket: portable}
                    control: n.sock
                    """.formatted(taken.getLocalPort()));
            Process process = new ProcessBuilder(OwnProgram.command(
                            "run",
                            "--config",
                            file.toString(),
                            "--state",
                            directory.resolve("state").toString()))
                    .redirectErrorStream(true)
                    .start();
            try {
                String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

                assertThat(process.waitFor()).isEqualTo(ExitCode.BAD_INPUT);
                assertThat(output.lines().toList().getLast()).contains("in use");
            } finally {
                process.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --relay=never                           | --relay: "never": expected true or false
            --relay-max-pairs=0                     | --relay-max-pairs: invalid number
            --relay-max-rate=fast                   | --relay-max-rate: "fast" is not a valid rate
            --tls-listen=0                          | --tls-listen: "0" has an invalid port
            --tls-listen=9000 --ui=9000             | TLS links and ui both listen on TCP port 9000
            --link-proxy=http://me:hunter2@proxy:80 | --link-proxy: the URL contains credentials
            """)
    void theFlagsForPathsAreCheckedForANodeThatWaitsForASwarm(String flags, String message) throws IOException {
        assertThat(check("# no node", flags.split(" ", -1))).isEqualTo(2);
        assertThat(err.toString()).contains(message).doesNotContain("hunter2");
    }

    @Test
    void aFlagForPathsReplacesOnlyItsOwnKey() throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), """
                node: n
                dataPath: {address: 192.0.2.1}
                relay: {enabled: false, maxPairs: 7}
                links: {tlsListen: 443, proxy: none}
                """);
        var run = new RunCommand();
        new CommandLine(run)
                .parseArgs("--config=" + file, "--relay=true", "--relay-max-rate=8kbit", "--tls-listen=8443");

        assertThat(run.plan(InterfaceAddress::require).options().relay())
                .isEqualTo(RelayOptions.DEFAULT.maxPairs(7).bytesPerSecond(1000));
        assertThat(run.plan(InterfaceAddress::require).options().links())
                .isEqualTo(LinkOptions.DEFAULT.tlsListen("0.0.0.0:8443").noProxy());
    }
}
