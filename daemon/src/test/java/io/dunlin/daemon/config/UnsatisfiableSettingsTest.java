package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.GOOD;
import static io.dunlin.daemon.config.NodeFiles.SHORT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsatisfiableSettingsTest {
    private static final String ENCRYPTED = SHORT + "networks: [{name: shop, encrypted: true}]\n";

    private static List<String> found(String text) {
        return UnsatisfiableSettings.ofFile(NodeFile.parse("node.yaml", text));
    }

    @Test
    void anEncryptedNetworkNeedsAKeyForGossip(@TempDir Path directory) throws IOException {
        Path key = Files.writeString(Files.createTempFile(directory, "cluster", ".key"), "AAECAwQFBgcICQoLDA0ODw==");

        assertThat(found(ENCRYPTED + "gossip: {join: [192.168.39.2]}\n"))
                .singleElement()
                .asString()
                .startsWith("node.yaml:3: ")
                .contains("network \"shop\" is encrypted, but the node has no key", "add \"keyFile\"");
        assertThat(found(ENCRYPTED + "gossip: {keyFile: '" + key + "'}\n")).isEmpty();
    }

    @Test
    void encryptedRemotesNeedAssociations() {
        assertThat(found(GOOD)).isEmpty();
        assertThat(found(GOOD.replace("mtu: 1450", "encrypted: true")))
                .singleElement()
                .asString()
                .contains("has no key", "add \"associations\"");
    }

    @Test
    void aSwarmMayProvideTheKey() {
        assertThat(found(ENCRYPTED)).isEmpty();
    }
}
