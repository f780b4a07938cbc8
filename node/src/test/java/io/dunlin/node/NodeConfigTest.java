package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigTest {
    private static final NodeConfig CONFIG = NodeConfig.named("a");

    /** The setters, keyed by the getter that each one changes. */
    private static final Map<String, UnaryOperator<NodeConfig>> SETTINGS = Map.ofEntries(
            Map.entry("dataPath", config -> config.dataPath("192.168.39.1")),
            Map.entry("port", config -> config.port(4790)),
            Map.entry("underlayMtu", config -> config.underlayMtu(9000)),
            Map.entry("socket", config -> config.socket(NodeConfig.SocketKind.PORTABLE)),
            Map.entry("workers", config -> config.workers(3)),
            Map.entry("offloads", config -> config.offloads(false)),
            Map.entry("aead", config -> config.aead(NodeConfig.Engine.JDK)),
            Map.entry("gossip", config -> config.gossip(GossipConfig.named("a"))),
            Map.entry("keys", config -> config.keys(KeysConfig.DEFAULT.every(Duration.ofHours(1)))),
            Map.entry("pools", config -> config.pools(PoolsConfig.DEFAULT.patience(Duration.ofSeconds(7)))),
            Map.entry("names", config -> config.names(NamesConfig.DEFAULT.ttlSeconds(7))),
            Map.entry("maxFlows", config -> config.maxFlows(2_000_000)),
            Map.entry("isPlaintext", NodeConfig::plaintext));

    /** Each accessor names its row, so swapping two of the same type would still compile. */
    @Test
    void eachSettingChangesOnlyItsOwnGetter() throws ReflectiveOperationException {
        NodeConfig all = CONFIG;
        for (Map.Entry<String, UnaryOperator<NodeConfig>> setting : SETTINGS.entrySet()) {
            assertThat(differences(CONFIG, setting.getValue().apply(CONFIG))).containsExactly(setting.getKey());
            all = setting.getValue().apply(all);
        }
        assertThat(differences(CONFIG, all)).containsExactlyInAnyOrderElementsOf(SETTINGS.keySet());
    }

    @Test
    void noOrderOfSettersDropsTheKeyOrASeed(@TempDir Path directory) throws IOException {
        byte[] key = "k".repeat(32).getBytes(UTF_8);
        Path file = privateFile(directory, Base64.getEncoder().encodeToString(key) + "\r\n");
        List<UnaryOperator<NodeConfig>> setters = List.of(
                config -> config.keyFile(file),
                config -> config.join("one", "two"),
                config -> config.gossip(GossipConfig.named("a").label("shop")));

        for (String order : List.of("012", "021", "102", "120", "201", "210")) {
            NodeConfig config = CONFIG;
            for (int i = 0; i < order.length(); i++) {
                config = setters.get(order.charAt(i) - '0').apply(config);
            }
            GossipConfig gossip = Objects.requireNonNull(config.gossip());
            assertThat(gossip.label()).as(order).isEqualTo("shop");
            assertThat(gossip.seeds()).as(order).extracting(HostPort::host).containsExactlyInAnyOrder("one", "two");
            assertThat(Objects.requireNonNull(gossip.keyRing(), order).primary().getEncoded())
                    .isEqualTo(key);
        }
    }

    @Test
    void changedGossipSettingsMayReplaceTheSeedsAndTheKey() {
        KeyRing second = KeyRing.of("2".repeat(16).getBytes(UTF_8));
        GossipConfig first = GossipConfig.named("a")
                .join("one")
                .encrypted(KeyRing.of("1".repeat(16).getBytes(UTF_8)));

        GossipConfig changed = GossipConfig.named("a").join("two").encrypted(second);

        assertThat(CONFIG.gossip(first).gossip(changed).gossip()).isEqualTo(changed);
    }

    @Test
    void aKeyFileWithoutAKeyIsRefusedAtOnce(@TempDir Path directory) throws IOException {
        Path file = privateFile(directory, "# none\n");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> CONFIG.keyFile(file))
                .withMessageStartingWith("key file " + file + " contains no key");
    }

    /** A temporary file is private on every operating system. */
    private static Path privateFile(Path directory, String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "cluster", ".key"), text);
    }

    private static List<String> differences(NodeConfig one, NodeConfig other) throws ReflectiveOperationException {
        var names = new ArrayList<String>();
        for (String getter : SETTINGS.keySet()) {
            Method method = NodeConfig.class.getMethod(getter);
            if (!Objects.equals(method.invoke(one), method.invoke(other))) {
                names.add(getter);
            }
        }
        return names;
    }
}
