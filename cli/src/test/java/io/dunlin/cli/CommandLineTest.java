package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.overlay.input.InterfaceAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the exit codes, and which output goes to standard output and standard error. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class CommandLineTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }

    static Stream<CommandLine> commands() {
        return below(new CommandLine(new OverlayNodeCommand()));
    }

    private static Stream<CommandLine> below(CommandLine command) {
        return command.getSubcommands().values().stream().flatMap(each -> Stream.concat(Stream.of(each), below(each)));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void helpOfEachCommandNamesEachOptionExamplesAndExitCodes(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName(" ");
        assertThat(run((name + " --help").substring("overlay-node ".length()).split(" ")))
                .isZero();

        assertThat(command.getCommandSpec().options())
                .isNotEmpty()
                .allSatisfy(option -> assertThat(out.toString()).contains(option.longestName()));
        assertThat(out.toString()).contains("Exit codes:", "Examples:", name);
        assertThat(err.toString()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void aCommandIsTheSameWithoutTheOthers(CommandLine command) {
        List<String> words = List.of(command.getCommandSpec().qualifiedName(" ").split(" "));
        CommandLine alone = OverlayNodeCommand.neededBy(words.get(1));
        for (String word : words.subList(1, words.size())) {
            alone = Objects.requireNonNull(alone.getSubcommands().get(word));
        }
        assertThat(alone.getUsageMessage()).isEqualTo(command.getUsageMessage());
    }

    @Test
    void examplesAreNotWrappedSoThatTheyCanBePasted() {
        assertThat(run("service", "create", "--help")).isZero();
        assertThat(run("connect", "--help")).isZero();
        assertThat(run("run", "--help")).isZero();

        assertThat(out.toString().lines())
                .contains(
                        "  overlay-node service create --name api --replicas 3 --publish 8081:8080 -- ./api --port 8080",
                        "  ssh -o ProxyCommand='overlay-node connect %h:%p' user@build")
                .containsSequence(
                        NodeFile.reference().lines().map(line -> "  " + line).toList());
    }

    @Test
    void aNodeStartsWithoutTheOtherCommands() {
        assertThat(OverlayNodeCommand.neededBy("run", "--check").getSubcommands())
                .containsOnlyKeys("run");
    }

    @Test
    void theVersionNeedsNoModelOfTheCommands() {
        assertThat(OverlayNodeCommand.neededBy("--version").getSubcommands()).isEmpty();
        assertThat(OverlayNodeCommand.neededBy("--version", "--help").getSubcommands())
                .isNotEmpty();
    }

    @Test
    void helpAndVersionAreNoErrors() {
        assertThat(run("--help")).isZero();
        assertThat(run("--version")).isZero();
        assertThat(out.toString())
                .contains(
                        "demo",
                        "run",
                        "stats",
                        "trace",
                        "keys",
                        "info",
                        "version",
                        "gossip",
                        "ipam",
                        "service",
                        "swarm",
                        "node",
                        "exec",
                        "forward",
                        "proxy",
                        "connect",
                        "overlay-node unpackaged");
    }

    @Test
    void withoutArgumentsItSaysWhatItIsAndWhatToTry() {
        assertThat(run()).isEqualTo(2);

        assertThat(err.toString()).contains("an overlay network", "\n  demo ", "\n  --help ");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fly",
                "help fly",
                "help run fly",
                "run --check",
                "run --name a/b",
                "run --default-addr-pool 10.0.0.0/8",
                "run --config",
                "run --config /nonexistent.yaml",
                "run --config / --check",
                "run --config node.yaml --fast",
                "stats --node a --control b",
                "stats --control /nonexistent.sock",
                "stats --node a/../../../../nonexistent",
                "trace --packets 0 --control x",
                "trace --packets many",
                "trace --packets 10001",
                "keys",
                "keys turn",
                "keys ls extra",
                "keys ls --control /nonexistent.sock",
                "keys rotate --node a --control b",
                "keys wireshark --control /nonexistent.sock",
                "demo --agent --keep",
                "demo --megabytes 0",
                "demo --megabytes -5",
                "demo --json /nonexistent/directory/file.json",
                "gossip",
                "gossip --name a",
                "gossip --name a --bind 127.0.0.1:x",
                "gossip --name a --bind 0.0.0.0:0",
                "gossip --name a --bind 203.0.113.1",
                "gossip --name a --bind 127.0.0.1:0 --join b:c",
                "gossip --name a --bind 127.0.0.1:0 --profile fast",
                "gossip --name a --bind 127.0.0.1:0 --protocol 6",
                "gossip --name a --bind 127.0.0.1:0 --key-file /nonexistent",
                "ipam",
                "ipam plan --take 0",
                "ipam plan --take 1000001",
                "ipam plan --take many",
                "ipam plan --default-addr-pool 10.0.0.1/8",
                "ipam plan --default-addr-pool 10.0.0.0",
                "ipam plan --default-addr-pool 127.0.0.0/8",
                "ipam plan --default-addr-pool 10.0.0.0/8 --default-addr-pool 10.1.0.0/16",
                "ipam plan --default-addr-pool-mask-length 0",
                "ipam plan --default-addr-pool-mask-length 32",
                "ipam plan --default-addr-pool 10.0.0.0/24 --default-addr-pool-mask-length 16",
                "ipam plan --exclude 10.0.0.0/8",
                "ipam plan --exclude net",
                "ipam ls --control /nonexistent",
                "ipam reclaim",
                "ipam reclaim host3 --control /nonexistent",
                "swarm",
                "swarm init --control /nonexistent.sock",
                "swarm join --token a",
                "swarm join --token a --token-file b 192.0.2.1",
                "swarm join --token-file /nonexistent 192.0.2.1",
                "swarm join-token",
                "node",
                "node inspect",
                "node ls --control /nonexistent.sock",
                "exec",
                "exec --control /nonexistent.sock -- true",
                "forward",
                "forward 8080",
                "forward --control /nonexistent.sock 8080 web:80",
                "forward --join 127.0.0.1 --node a 8080 web:80",
                "forward --join 127.0.0.1 --control a 8080 web:80",
                "forward --join 127.0.0.1 8080 web",
                "forward --token-file token 8080 web:80",
                "forward --join 127.0.0.1 --token-file /nonexistent 8080 web:80",
                "forward --join 127.0.0.1 --token-file token --label a 8080 web:80",
                "connect --join 127.0.0.1 --token-file - web:80",
                "forward --join a:b 8080 web:80",
                "forward --join 127.0.0.1 --data-path-addr 300.0.0.1 8080 web:80",
                "forward --join 127.0.0.1 --key-file /nonexistent 8080 web:80",
                "forward --key-file /nonexistent 8080 web:80",
                "proxy",
                "proxy --control /nonexistent.sock --socks 1080",
                "connect",
                "connect --control /nonexistent.sock web:80",
                "network create --driver bridge a",
                "network create --opt fast a",
                "reload --now",
                "reload --control /nonexistent",
                "run --watch",
                "network",
                "network ls --control /nonexistent",
                "network create",
                "network create backend --control /nonexistent",
                "network rm backend --control /nonexistent",
                "endpoint",
                "endpoint ls --control /nonexistent",
                "endpoint attach --network backend",
                "endpoint attach db",
                "endpoint attach --name db --control /nonexistent",
                "endpoint detach",
                "endpoint detach db --control /nonexistent",
                "service",
                "service create",
                "service create -web --control /nonexistent",
                "service create web --control /nonexistent",
                "service ls --control /nonexistent",
                "service inspect",
                "service inspect web --control /nonexistent",
                "service rm web --control /nonexistent",
                "service drain web",
                "service drain web web.1 --control /nonexistent",
                "info extra"
            })
    void badInputIsOneLineAndExitCodeTwo(String arguments) {
        assertThat(run(arguments.isEmpty() ? new String[0] : arguments.split(" ", -1)))
                .isEqualTo(2);

        assertThat(err.toString().lines()).hasSize(1);
        assertThat(err.toString()).doesNotContain("Exception");
        assertThat(out.toString()).isEmpty();
    }

    /** No node is running, so a command that contacted one would report a different error. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            create w@b | invalid service name "w@b": expected 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit, with no consecutive or trailing dots
            create web --allow-from api:80,\tapi:0 | invalid rule "api:0": port 0 is out of range: expected 1 to 65535
            create web --port 0 | invalid port 0:0: expected 1 to 65535
            create web --port http | 'invalid port "http": expected PORT[:TARGET][/tcp|/udp], such as 80, 80:8080 or 53/udp'
            create web --mode nat | unknown mode "nat": expected vip or dnsrr
            create web --strategy random | unknown strategy "random": expected round-robin, least-flows or client-hash
            create web --vip 10.0.0 | not an IP address: "10.0.0" (like 10.0.0.2 or fd00::2)
            create web --vip 10.0.0.5 --mode dnsrr | service "web" has VIPs [10.0.0.5] in DNS round robin mode: remove the VIPs or use VIP mode
            create web --health icmp | invalid health check "icmp": expected tcp:PORT or udp:PORT
            create web --health tcp:0 | invalid health check port 0: expected 1 to 65535
            create web --health-interval 1s | a health check interval, timeout or retry count needs a health check: add tcp:PORT or udp:PORT
            create web --health-timeout 1s | a health check interval, timeout or retry count needs a health check: add tcp:PORT or udp:PORT
            create web --health-retries 0 | a health check interval, timeout or retry count needs a health check: add tcp:PORT or udp:PORT
            create web --health tcp:80 --health-interval soon | --health-interval: "soon" is not a duration: expected a value such as 500ms, 10s or 1m30s
            create web --health tcp:80 --health-interval 0s | invalid health check interval PT0S: expected PT0.1S to PT1H
            create web --health tcp:80 --health-interval 0.0001s | invalid health check interval PT0.0001S: expected PT0.1S to PT1H
            create web --health tcp:80 --health-interval 99999999999999h | invalid health check interval PT99999999999999H: expected PT0.1S to PT1H
            create web --health tcp:80 --health-timeout 0s | invalid health check timeout PT0S: expected PT0.01S to PT1M
            create web --health tcp:80 --health-timeout 99999999999999h | invalid health check timeout PT99999999999999H: expected PT0.01S to PT1M
            create web --health tcp:80 --health-retries 0 | invalid health check retries 0: expected 1 to 100
            drain web web.1 --within soon | --within: "soon" is not a duration: expected a value such as 500ms, 10s or 1m30s
            drain web web.1 --within 25h | invalid --within 25h: expected 0s to 24h
            drain web web.1 --within -1s | invalid --within -1s: expected 0s to 24h
            drain web web.1 --within 99999999999999h | invalid --within 99999999999999h: expected 0s to 24h
            drain web web.1 --within 5m --resume | --within 5m and --resume cannot be combined: use only one
            """)
    void anInvalidServiceIsRejectedBeforeContactingANode(String arguments, String reason) {
        assertThat(run(("service " + arguments + " --control /nonexistent").split(" ")))
                .isEqualTo(2);
        assertThat(err.toString()).isEqualToNormalizingNewlines(reason + "\n");
        assertThat(out.toString()).isEmpty();
    }

    /** No node is running, so a command that contacted one would report a different error. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            network create back@end | invalid network name "back@end": expected 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit, with no consecutive or trailing dots
            network create backend --subnet 10.1.0.0 | not a CIDR: "10.1.0.0" (like 10.0.0.0/24 or fd00::/64)
            network create backend --opt fast | invalid --opt fast: expected encrypted, plaintext, multicast, gateway or com.docker.network.driver.mtu=N
            network create backend --mtu 100 | network "backend": invalid MTU 100: expected 576 to 65535 (at least 1280 with IPv6), or 0 to derive it from the underlay
            endpoint attach --name db --netns db --pid 1 | --netns db and --pid 1 cannot be combined: use only one
            service create db --allow-from api --allow-mode log | unknown access mode "log": expected enforce or audit
            service update db --allow-all --allow-from api | --allow-all removes all access rules, so it cannot be combined with other changes to them
            service update db --allow-from api,web --allow-from-rm ops | --allow-from replaces all access rules, so it cannot be combined with --allow-from-add or --allow-from-rm: list all rules with --allow-from
            endpoint attach --name db --label =ops | invalid --label "=ops": expected KEY=VALUE
            endpoint attach --name db --pid 0 | invalid --pid 0: expected the ID of a running process, 1 or greater
            endpoint attach --name db --netns .. | invalid --netns "..": expected a name such as web1, or a path
            endpoint attach --name db --ip 10.1.0 | not an IP address: "10.1.0" (like 10.0.0.2 or fd00::2)
            endpoint attach --name db --weight 0 | endpoint "db": invalid weight 0: expected 1 to 100
            """)
    void anInvalidNetworkOrEndpointIsRejectedBeforeContactingANode(String arguments, String reason) {
        assertThat(run((arguments + " --control /nonexistent").split(" "))).isEqualTo(2);
        assertThat(err.toString()).isEqualToNormalizingNewlines(reason + "\n");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aStackTraceIsPrintedOnlyWhenAskedFor() {
        assertThat(run("--debug", "run", "--config", "/nonexistent.yaml")).isEqualTo(2);

        assertThat(err.toString()).contains("\tat io.dunlin.cli.");
    }

    @Test
    void poolsOnTheCommandLineOverrideThoseInTheFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), """
                node: a
                dataPath: {address: 192.168.39.1}
                pools: {ranges: [10.0.0.0/9], quarantine: 2m}
                """);
        String[] check = {"run", "--check", "--config", file.toString(), "--default-addr-pool"};
        assertThat(run(Stream.concat(Stream.of(check), Stream.of("10.20.0.0/16"))
                        .toArray(String[]::new)))
                .isZero();
        assertThat(run(Stream.concat(Stream.of(check), Stream.of("10.20.0.0/16", "--default-addr-pool", "10.20.1.0/24"))
                        .toArray(String[]::new)))
                .isEqualTo(2);
        assertThat(err.toString()).isEqualTo("address pools: 10.20.1.0/24 overlaps the pool 10.20.0.0/16\n");
        assertThat(run(Stream.concat(
                                Stream.of(check), Stream.of("10.20.0.0/16", "--default-addr-pool-mask-length", "31"))
                        .toArray(String[]::new)))
                .isEqualTo(2);
    }

    @Test
    void serversOnTheCommandLineAreAddresses(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), """
                node: a
                dataPath: {address: 192.168.39.1}
                names: {upstream: [192.0.2.53], timeout: 1s}
                """);
        var command = new RunCommand();
        new CommandLine(command).parseArgs("--config", file.toString(), "--dns", "192.0.2.1", "--dns", "[fd00::1]:54");
        UpstreamConfig upstream =
                command.plan(InterfaceAddress::require).node().names().upstream();
        assertThat(upstream)
                .isEqualTo(UpstreamConfig.of(List.of())
                        .servers(List.of(new InetSocketAddress("192.0.2.1", 53), new InetSocketAddress("fd00::1", 54)))
                        .timeout(Duration.ofSeconds(1)));
        assertThat(run("run", "--check", "--config", file.toString(), "--dns", "dns.example"))
                .isEqualTo(2);
        assertThat(err.toString()).isEqualTo("--dns: not an IP address: \"dns.example\" (like 10.0.0.2 or fd00::2)\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"203.0.113.1", "eth77"})
    void checkValidatesOnlyTheFile(String address, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), """
                node: host1
                dataPath: {address: %s}
                networks:
                  - {name: n, vni: 1, subnets: [10.0.0.0/24], endpoints: [{name: e, addresses: [10.0.0.2], namespace: /nonexistent}]}
                """.formatted(address));

        assertThat(run("run", "--check", "--config", file.toString())).isZero();
        assertThat(out.toString()).isEqualToIgnoringNewLines(file + ": the configuration of node host1 is valid");
    }

    @Test
    void aPlanShowsWhatPoolsWouldAllocate() {
        assertThat(run(
                        "ipam",
                        "plan",
                        "--default-addr-pool",
                        "10.20.0.0/16",
                        "--default-addr-pool",
                        "10.30.0.0/16",
                        "--default-addr-pool-mask-length",
                        "26",
                        "--take",
                        "5"))
                .isZero();
        assertThat(out.toString()).isEqualToNormalizingNewlines("""
                10.20.0.0/26         gateway 10.20.0.1        endpoints 61
                10.20.0.64/26        gateway 10.20.0.65       endpoints 61
                10.20.0.128/26       gateway 10.20.0.129      endpoints 61
                10.20.0.192/26       gateway 10.20.0.193      endpoints 61
                10.20.1.0/26         gateway 10.20.1.1        endpoints 61
                free in 10.20.0.0/16 cut into /26: 1019 of 1024
                free in 10.30.0.0/16 cut into /26: 1024 of 1024
                """);
    }

    @Test
    void aPlanAsJsonHasTheSameContent() throws IOException {
        assertThat(run(
                        "ipam",
                        "plan",
                        "--default-addr-pool",
                        "fd00::/8",
                        "--exclude",
                        "fd00::/64",
                        "--take",
                        "1",
                        "--json"))
                .isZero();
        assertThat(new ObjectMapper().readTree(out.toString())).isEqualTo(new ObjectMapper().readTree("""
                        {"subnets": [{"subnet": "fd00:0:0:1::/64", "gateway": "fd00:0:0:1::1", "endpoints": "18446744073709551486"}],
                         "pools": [{"pool": "fd00::/8 cut into /64", "size": "72057594037927935", "left": "72057594037927934"}]}
                        """));
    }

    @Test
    void aPlanBeyondTheLastSubnetShowsThemAllAndFails() {
        assertThat(run("ipam", "plan", "--default-addr-pool", "10.0.0.0/30", "--default-addr-pool-mask-length", "31"))
                .isEqualTo(1);
        assertThat(out.toString().lines()).hasSize(3);
        assertThat(err.toString())
                .isEqualToIgnoringNewLines(
                        "10.0.0.0/30 cut into /31 is exhausted: 2 of 2 are allocated or in quarantine");
    }

    @Test
    void helpOfThePlanNamesEachOption() {
        assertThat(run("ipam", "plan", "--help")).isZero();
        assertThat(out.toString())
                .contains("--default-addr-pool=", "--default-addr-pool-mask-length=", "--exclude=", "--take=", "--json")
                .contains("Exit codes:", "Examples:");
    }
}
