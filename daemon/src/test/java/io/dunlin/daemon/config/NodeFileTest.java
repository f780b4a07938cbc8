package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.GOOD;
import static io.dunlin.daemon.config.NodeFiles.SHORT;
import static io.dunlin.daemon.config.NodeFiles.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parsing of the configuration file, and the one-line error for each mistake. */
class NodeFileTest {
    @Test
    void readsEveryKey() {
        var plan = NodeFile.parse("node.yaml", GOOD);

        assertThat(plan.node())
                .isEqualTo(NodeConfig.named("host1").dataPath("192.168.39.1").underlayMtu(1500));
        assertThat(plan.control()).contains(Path.of("/run/dunlin/host1.sock"));
        var network = plan.networks().getFirst();
        assertThat(network.spec().vni()).isEqualTo(new Vni(4096));
        assertThat(network.spec().subnets()).containsExactly(Cidr.parse("10.0.0.0/24"), Cidr.parse("fd00:a::/64"));
        assertThat(network.spec().mtu()).isEqualTo(1450);
        var endpoint = network.endpoints().getFirst().spec();
        assertThat(endpoint.addresses()).containsExactly(IpAddress.parse("10.0.0.2"), IpAddress.parse("fd00:a::2"));
        assertThat(endpoint.place()).isEqualTo(new EndpointSpec.Place.NamespacePath(Path.of("/run/netns/web1")));
        assertThat(endpoint.device()).isEqualTo("eth0");
        assertThat(endpoint.routes()).containsExactly(Cidr.parse("0.0.0.0/0"));
        var remote = network.remotes().getFirst().spec();
        assertThat(remote.vtep()).isEqualTo(IpAddress.parse("192.168.39.2"));
        assertThat(remote.mac()).isEqualTo(MacAddress.parse("02:42:0a:00:00:03"));
    }

    @Test
    void theSmallestFileIsANameAndAnAddress() {
        var plan = NodeFile.parse("node.yaml", "node: a\ndataPath: {address: 10.1.1.1}\n");

        assertThat(plan.node().port()).isEqualTo(4789);
        assertThat(plan.networks()).isEmpty();
        assertThat(plan.control()).isEmpty();
    }

    @Test
    void rejectsAnUnknownKeyWithItsLocationAndTheValidKeys() {
        assertRejected(
                GOOD.replace("{name: web.1, addresses", "{name: web.1, adresses"),
                "node.yaml:10: unknown key \"networks[0].endpoints[0].adresses\": did you mean \"addresses\"? allowed here: name,"
                        + " addresses, namespace, pid, device, routes, gateway, egress, sendRate, receiveRate, service, weight, labels");
        assertRejected(
                GOOD + "swarm: true\n",
                "node.yaml:13: unknown key \"swarm\": allowed here: node, dataPath, gossip, plaintext, relay, links, keys, pools, names,"
                        + " gateway, control, engineApi, metrics, ui, docker, liveRestore, associations, networks");
    }

    @Test
    void refusesADuplicateKey() {
        assertRejected("node: a\nnode: b\n", "node.yaml:2: duplicate key \"node\" (first defined on line 1): keep one");
    }

    @Test
    void refusesABadAddressOrMac() {
        assertRejected(
                GOOD.replace("address: 192.168.39.1", "address: host.example"),
                "node.yaml:2: dataPath.address: not an IP address: \"host.example\" (like 10.0.0.2 or fd00::2)");
        assertRejected(
                GOOD.replace("02:42:0a:00:00:03", "02-42-0a-00-00-03"),
                "node.yaml:12: networks[0].remotes[0].mac: not a MAC address: \"02-42-0a-00-00-03\" (like 02:42:0a:00:00:02)");
    }

    @Test
    void refusesABadPortOrVni() {
        assertRejected(
                GOOD.replace("port: 4789", "port: 65536"),
                "node.yaml:2: dataPath.port: node \"host1\": invalid data-path port 65536: expected 1 to 65535");
        assertRejected(
                GOOD.replace("vni: 4096", "vni: 0"),
                "node.yaml:6: networks[0].vni: VNI 0 is out of range: expected 1 to 16777215");
    }

    @Test
    void refusesAMissingKey() {
        assertRejected("dataPath: {address: 10.1.1.1}\n", "node.yaml:1: \"node\" is missing (e.g. node: host1)");
        assertRejected("node: a\n", "node.yaml:1: \"dataPath\" is missing (e.g. dataPath: {address: 192.168.39.1})");
        assertRejected(
                GOOD.replace(", vtep: 192.168.39.2", ""),
                "node.yaml:12: networks[0].remotes[0]: \"vtep\" is missing (e.g. vtep: 192.168.39.2)");
    }

    @Test
    void refusesAWrongType() {
        assertRejected(
                GOOD.replace("port: 4789", "port: \"4789\""),
                "node.yaml:2: dataPath.port: \"4789\" is a string because it is quoted (e.g. port: 4789)");
        assertRejected(
                GOOD.replace("mtu: 1450", "mtu: big"),
                "node.yaml:8: networks[0].mtu: \"big\" is not an integer (e.g. mtu: 1450)");
        assertRejected(
                GOOD.replace("mtu: 1450", "mtu: 99999999999"),
                "node.yaml:8: networks[0].mtu: \"99999999999\" is too large (e.g. mtu: 1450)");
        assertRejected("node: [a]\n", "node.yaml:1: node: a list is not a single value (e.g. host1)");
        assertRejected(
                GOOD.replace("[10.0.0.3]", "10.0.0.3"),
                "node.yaml:12: networks[0].remotes[0].addresses: \"10.0.0.3\" is not a list (e.g. addresses: [10.0.0.3])");
        assertRejected(
                "node: a\ndataPath: 10.1.1.1\n",
                "node.yaml:2: dataPath: \"10.1.1.1\" is not a mapping (e.g. {address: 192.168.39.1})");
    }

    @Test
    void refusesAnUnknownKindOfSocket() {
        assertRejected(
                GOOD.replace("socket: auto", "socket: fast"),
                "node.yaml:2: dataPath.socket: \"fast\" is not a valid socket type: expected one of auto, linux, portable");
    }

    @Test
    void readsDataPathSettings() {
        var plan = NodeFile.parse(
                "node.yaml", "node: a\ndataPath: {address: 10.1.1.1, workers: 3, offloads: false, maxFlows: 2048}\n");
        assertThat(plan.node())
                .isEqualTo(NodeConfig.named("a")
                        .dataPath("10.1.1.1")
                        .workers(3)
                        .offloads(false)
                        .maxFlows(2048));
        var silent = NodeFile.parse("node.yaml", "node: a\ndataPath: {address: 10.1.1.1}\n");
        assertThat(silent.node().workers()).as("what suits the machine").isZero();
        assertThat(silent.node().offloads()).isTrue();
        assertThat(silent.node().maxFlows()).isEqualTo(1 << 20);
    }

    @Test
    void theAgentsEndpointNeedsNoTunDevice(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("node.yaml"), """
                node: a
                dataPath: {address: 10.1.1.1, socket: portable, padding: 0}
                networks: [{name: net, vni: 4096, subnets: [10.9.0.0/24], endpoints: [{name: web, addresses: [10.9.0.3]}]}]
                """);

        assertThat(NodeFile.readShared(file, "a").options().padding()).isZero();
        assertThatThrownBy(() -> NodeFile.read(file)).hasMessageContaining("needs a TUN device");
    }

    @Test
    void refusesImpossibleWorkersOffloadsAndFlows() {
        assertRejected(
                "node: a\ndataPath: {address: 10.1.1.1, padding: 101}\n",
                "node.yaml:2: dataPath.padding: invalid padding of 101 percent: expected 0 to 100");
        assertRejected(
                "node: a\ndataPath: {address: 10.1.1.1, workers: 65}\n",
                "node.yaml:2: dataPath.workers: node \"a\": invalid number of workers 65: expected 1 to 64, or 0 to choose automatically");
        assertRejected(
                "node: a\ndataPath: {address: 10.1.1.1, offloads: some}\n",
                "node.yaml:2: dataPath.offloads: \"some\": expected true or false");
        assertRejected(
                "node: a\ndataPath: {address: 10.1.1.1, maxFlows: 1000}\n",
                "node.yaml:2: dataPath.maxFlows: node \"a\": invalid maximum number of flows 1000: expected 1024 to 16777216");
    }

    @Test
    void rejectsADocumentThatIsNotAConfiguration() {
        assertRejected(
                "",
                "node.yaml is empty: a configuration file starts with \"node: NAME\" (overlay-node run --help shows an example)");
        assertRejected(
                "# nothing\n",
                "node.yaml is empty: a configuration file starts with \"node: NAME\" (overlay-node run --help shows an example)");
        assertRejected(
                "- a\n",
                "node.yaml:1: a list is not a node configuration, which starts with \"node: NAME\" (overlay-node run --help shows an example)");
        assertRejected(
                "node: a\n---\nnode: b\n", "node.yaml:3: unexpected second YAML document: a file configures one node");
    }

    @Test
    void revealsACharacterThatLooksLikeASpace() {
        assertRejected(
                "node:\u00a0host1\n",
                "node.yaml:1: \"node:<U+00A0>host1\" is not a node configuration, which starts with \"node: NAME\" (overlay-node run --help shows an example)");
    }

    @Test
    void rejectsYamlAliases() {
        assertRejected(
                "node: &a b\ndataPath: *a\n", "node.yaml:2: aliases (*) are not supported: repeat the value instead");
    }

    @Test
    void refusesMalformedYamlInOneLine() {
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", "node: [a\n"))
                .isInstanceOf(BadInput.class)
                .message()
                .startsWith("node.yaml:2: invalid YAML: ")
                .doesNotContain("\n");
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", "node: a\u0000b\n"))
                .isInstanceOf(BadInput.class)
                .message()
                .startsWith("node.yaml")
                .doesNotContain("\n");
    }

    @Test
    void refusesAFileThatIsTooDeep() {
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", "node: " + "[".repeat(10_000)))
                .isInstanceOf(BadInput.class)
                .message()
                .isEqualTo("node.yaml:1: nested deeper than 16 levels");
    }

    @Tag("slow")
    @Test
    void readsAFileOfTheMaximumSize() {
        String largest = GOOD + "#".repeat(YamlReader.MAX_BYTES - GOOD.length());
        assertThat(NodeFile.parse("node.yaml", largest).node().name()).isEqualTo("host1");
    }

    /** Guards against quadratic time: computing each number's position from the start of the text takes minutes. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLongListOfNumbersIsParsedInLinearTime() {
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", SHORT + "many: [" + "01, ".repeat(400_000) + "]\n"))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("unknown key \"many\"");
    }

    @Test
    void readsAFileAsEditorsSaveIt(@TempDir Path directory) throws IOException {
        String text = GOOD.replace("\n", "\r\n") + "# Büro\r\n";
        Path marked = Files.writeString(directory.resolve("marked.yaml"), "\uFEFF" + text);
        Path plain = Files.writeString(directory.resolve("plain.yaml"), text);

        NodePlan expected = NodeFile.parse("node.yaml", GOOD);
        for (Path file : List.of(marked, plain)) {
            NodePlan plan = NodeFile.read(file);
            assertThat(plan.node()).isEqualTo(expected.node());
            assertThat(plan.networks().getFirst().spec())
                    .isEqualTo(expected.networks().getFirst().spec());
        }
    }

    @Test
    void anInvalidNodeNameIsReportedWithItsLine() {
        assertRejected(
                "node: \"host 1\"\n\n\ndataPath: {address: 192.168.39.1}\n",
                "node.yaml:1: node: invalid node name \"host 1\": expected 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit, with no consecutive or trailing dots");
    }

    @Test
    void anInvalidValueIsReportedWithItsLine() {
        assertRejected(
                GOOD.replace("mtu: 1450", "mtu: 100"),
                "node.yaml:8: networks[0].mtu: network \"backend\": invalid MTU 100: expected 576 to 65535 (at least 1280 with IPv6), or 0 to derive it from the underlay");
        assertRejected(
                SHORT + """
                        networks:
                          - vni: 4096
                            subnets: [10.0.0.0/24]
                            name: "back end"
                        """,
                "node.yaml:6: networks[0].name: invalid network name \"back end\": expected 1 to 63 letters, digits, dots, underscores or hyphens, starting with a letter or digit, with no consecutive or trailing dots");
    }

    @Test
    void aNumberMayBeginWithAZeroButNotWithAQuote() {
        var plan = NodeFile.parse("node.yaml", "# é 𝄞\n" + GOOD.replace("port: 4789", "port: 04790"));
        assertThat(plan.node().port()).isEqualTo(4790);
        assertThat(NodeFile.parse("node.yaml", GOOD.replace("port: 4789", "port: 0123"))
                        .node()
                        .port())
                .isEqualTo(123);
        assertRejected(
                GOOD.replace("port: 4789", "port: \"04789\""),
                "node.yaml:2: dataPath.port: \"04789\" is a string because it is quoted (e.g. port: 4789)");
    }

    @Test
    void refusesAFileThatIsNotThereOrTooLargeOrNotText(@TempDir Path directory) throws IOException {
        Path absent = directory.resolve("absent.yaml");
        assertThatThrownBy(() -> NodeFile.read(absent))
                .isInstanceOf(BadInput.class)
                .hasMessage(absent + ": no such file (overlay-node run --help shows an example)");
        Path large = Files.write(directory.resolve("large.yaml"), new byte[YamlReader.MAX_BYTES + 1]);
        assertThatThrownBy(() -> NodeFile.read(large))
                .isInstanceOf(BadInput.class)
                .hasMessage(large + " is larger than 4194304 bytes, the limit for a configuration file");
        Path latin =
                Files.writeString(directory.resolve("latin.yaml"), SHORT + "# Büro\n", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> NodeFile.read(latin))
                .isInstanceOf(BadInput.class)
                .hasMessage(latin + ":3: invalid UTF-8 text: save the file as UTF-8");
        assertThatThrownBy(() -> NodeFile.read(directory))
                .isInstanceOf(BadInput.class)
                .hasMessage(directory + " is a directory: --config expects a configuration file");
    }
}
