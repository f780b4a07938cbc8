package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.GOOD;
import static io.dunlin.daemon.config.NodeFiles.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipsec.SaKey;
import io.dunlin.node.NodeConfig;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests manually keyed security associations in the configuration file. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class AssociationReaderTest {
    private static Path keyFile(Path directory, String name, String content, String permissions) throws IOException {
        Path file = Files.writeString(directory.resolve(name), content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }

    private static String association(Path out, Path in) {
        return GOOD + "associations:\n  - {peer: 192.168.39.2, port: 4500, out: {spi: 0x1001, keyFile: " + out
                + ", extended: false, packets: 1000}, in: {spi: 0x80000001, keyFile: " + in + "}}\n";
    }

    @Test
    void readsEncryptionAndItsAssociations(@TempDir Path directory) throws IOException {
        Path out = keyFile(directory, "out", "0x" + "0123456789abcdef".repeat(2) + "00000001\n", "rw-------");
        Path in = keyFile(directory, "in", "01".repeat(36), "r--------");
        var plan = NodeFile.parse(
                "node.yaml",
                association(out, in)
                        .replace("socket: auto", "aead: jdk")
                        .replace("mtu: 1450", "")
                        .replace("plaintext", "encrypted"));

        assertThat(plan.node().aead()).isEqualTo(NodeConfig.Engine.JDK);
        assertThat(plan.networks().getFirst().spec().isEncrypted()).isTrue();
        var to = plan.associations().outbound().getFirst();
        assertThat(to.vtep()).isEqualTo(IpAddress.parse("192.168.39.2"));
        assertThat(to.port()).isEqualTo(4500);
        assertThat(to.sa().spi().value()).isEqualTo(0x1001);
        assertThat(to.sa().isExtended()).isFalse();
        var from = plan.associations().inbound().getFirst();
        assertThat(from.sa().spi().value()).isEqualTo(0x8000_0001);
        assertThat(from.sa().isExtended()).isTrue();
        assertThat(plan.toString()).doesNotContain("cdef");
        plan.associations().wipe();
    }

    @Test
    void rejectsExposedAndInvalidKeyFiles(@TempDir Path directory) throws IOException {
        String key = "ab".repeat(20);
        Path good = keyFile(directory, "good", key, "rw-------");
        Path open = keyFile(directory, "open", key, "rw-r-----");
        assertRejected(
                association(good, open),
                "node.yaml:14: associations[0].in.keyFile: key file " + open
                        + " has permissions rw-r-----: expected at most rw-------: chmod 600 " + open);
        Path short19 = keyFile(directory, "short", "ab".repeat(19), "rw-------");
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", association(short19, good)))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("has 38 hexadecimal digits: expected 40 (AES-128")
                .hasMessageContaining("72 (AES-256");
        Path zeros = keyFile(directory, "zeros", "00".repeat(20), "rw-------");
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", association(zeros, good)))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("contains only zeros: generate a key");
        Path text = keyFile(directory, "text", "ab".repeat(19) + "xy", "rw-------");
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", association(text, good)))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("character 39 is not a hexadecimal digit")
                .hasMessageNotContaining("abab");
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", association(directory.resolve("none"), good)))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("does not exist: ")
                .hasMessageContaining("/dev/urandom");
        assertThatThrownBy(() ->
                        NodeFile.parse("node.yaml", association(good, good).replace("0x80000001", "0x2001")))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("SPI 0x00002001")
                .hasMessageContaining("expected 0x80000000 to 0xffffffff");
        assertThatThrownBy(() ->
                        NodeFile.parse("node.yaml", association(good, good).replace("packets: 1000", "packets: 0")))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("0 packets for one security association: expected 1 to 4294967295");
    }

    @Test
    void readsAKeyFileAsEditorsSaveIt(@TempDir Path directory) throws IOException {
        Path file = keyFile(directory, "key", "", "rw-------");
        for (String mark : List.of("", "\uFEFF")) {
            Files.writeString(file, mark + "\r\n0x" + "ab".repeat(20) + "\r\n\r\n");
            try (SaKey key = SaKeyFile.read(file)) {
                assertThat(key.reveal()).isEqualTo("0x" + "ab".repeat(20));
            }
        }
    }

    @Test
    void readsTheInitialSequenceNumber(@TempDir Path directory) throws IOException {
        Path key = keyFile(directory, "key", "ab".repeat(20), "rw-------");
        String good = association(key, key)
                .replace("packets: 1000", "first: 4294967000")
                .replace("spi: 0x80000001", "spi: 0x80000001, first: 0x100000000");
        var plan = NodeFile.parse("node.yaml", good);
        assertThat(plan.associations().outbound().getFirst().sa().used()).isZero();
        plan.associations().wipe();

        for (String none : List.of("0", "-1", "4294967296")) {
            assertThatThrownBy(() -> NodeFile.parse("node.yaml", good.replace("4294967000", none)))
                    .isInstanceOf(BadInput.class)
                    .hasMessageContaining("first sequence number " + none + ": expected 1 to 4294967295");
        }
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", good.replace("0x100000000", "soon")))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("\"soon\" is not a valid sequence number");
    }
}
