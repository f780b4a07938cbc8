package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.GOOD;
import static io.dunlin.daemon.config.NodeFiles.SHORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which files may run without a key, or with clear text. */
class NodeFileKeysTest {

    private static NodePlan check(String text) {
        NodePlan plan = NodeFile.parse("node.yaml", text);
        PlanCheck.checkKeys(plan);
        return plan;
    }

    private static void assertRefused(String text, String... parts) {
        assertThatThrownBy(() -> check(text))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("node.yaml:")
                .hasMessageContainingAll(parts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.168.39.1 | gossip: {}
            192.168.39.1 | gossip: {listen: 127.0.0.1}
            127.0.0.1    | gossip: {listen: 0.0.0.0, advertise: 127.0.0.1}
            127.0.0.1    | gossip: {join: [192.168.39.2]}
            127.0.0.1    | gossip: {}; links: {tlsListen: 443}
            """)
    void gossipThatStrangersCanReachNeedsAKeyOrTheOptOut(String address, String settings) {
        String text = SHORT.replace("192.168.39.1", address) + settings.replace("; ", "\n") + "\n";
        assertRefused(text, "overlay-node keys create cluster.key");
        assertThat(check(text + "plaintext: true\n").node().isPlaintext()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dataPath: {address: 192.168.39.1}", "dataPath: {address: 127.0.0.1}\ngossip: {}"})
    void aNodeThatIsAloneOrOnLoopbackNeedsNoKey(String settings) {
        NodePlan plan = check("node: a\n" + settings + "\nnetworks: [{name: shop}]\n");
        assertThat(plan.networks().getFirst().spec().isEncrypted()).isTrue();
    }

    @Test
    void theOptOutOfANodeDoesNotOverrideAnEncryptedNetwork() {
        assertRefused(
                SHORT + "gossip: {}\nplaintext: true\nnetworks: [{name: shop, encrypted: true}]\n",
                "network \"shop\" is encrypted, but the node has no key");
    }

    @Test
    void oldFilesThatSentClearTextNameTheirStep() {
        String unmarked = GOOD.replace("plaintext: true", "");
        assertRefused(unmarked, "MTU 1450 does not fit", "plaintext");
        assertRefused(
                unmarked.replace("mtu: 1450", ""), "no static security association with 192.168.39.2", "plaintext");
        assertRefused(GOOD.replace("plaintext: true", "encrypted: false"), "\"plaintext: true\"");
        assertRefused(GOOD.replace("mtu: 1450", "encrypted: true"), "mutually exclusive", "remove one of them");
        assertThat(check(unmarked + "plaintext: true\n").networks()).hasSize(1);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "sets POSIX permissions")
    void aKeyMustNotBeZeros(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(
                directory.resolve("key"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        String text = SHORT + "gossip: {keyFile: '" + file + "'}\nnetworks: [{name: shop}]\n";
        var key = new byte[32];
        Files.writeString(file, Base64.getEncoder().encodeToString(key));
        assertRefused(text + "plaintext: true\n", "all zeros");

        key[0] = 1;
        Files.writeString(file, Base64.getEncoder().encodeToString(key));
        assertThat(check(text).networks()).hasSize(1);
    }
}
