package io.dunlin.compatibility.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Release;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.ipsec.rotation.internal.KeyId;
import io.dunlin.ipsec.rotation.internal.KeyRing;
import io.dunlin.ipsec.rotation.internal.KeyRingFile;
import io.dunlin.node.state.addresses.StoredAddresses;
import io.dunlin.node.syntax.files.KeyFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the state files of each release can be read completely. The release's {@code state.txt} lists the
 * expected contents; its first line is the time when the nodes stopped.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class StoredFilesTest {
    private static final String TIME = "stopped at ";

    @TempDir
    Path directory;

    static List<Release> releases() {
        return Release.all();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void canBeReadCompletely(Release release) throws IOException, GeneralSecurityException {
        Path expected = release.folder().resolve("state.txt");
        List<String> lines = Files.readAllLines(expected);
        long time = Instant.parse(lines.getFirst().substring(TIME.length())).toEpochMilli();
        List<String> found = new ArrayList<>(List.of(lines.getFirst()));
        found.add("gossip.key");
        KeyFileReader.read(copy(release, "gossip.key")).keys().forEach(key -> found.add("  " + key.fingerprint()));
        for (int host = 1; host <= 2; host++) {
            String node = "host" + host;
            found.add(node + ".ring");
            addKeys(copy(release, node + ".ring"), found);
            found.add(node + ".pools");
            new StoredAddresses(copy(release, node + ".pools"), node, ranges(host), time)
                    .lines()
                    .forEach(line -> found.add("  " + line));
        }
        if (lines.size() == 1) { // add-release wrote only the time; afterwards the checksum protects the file
            Files.write(expected, found);
            return;
        }
        assertThat(found).as("files of %s", release).isEqualTo(lines);
    }

    /** Returns the pools that both nodes used. A node's own underlay address is excluded from them. */
    private static IpamConfig ranges(int host) {
        return IpamConfig.of()
                .pool("10.20.0.0/16", 26)
                .pool("10.30.0.0/16", 26)
                .exclude(Subnet.parse("127.0.77." + host + "/32"));
    }

    /**
     * Copies a state file with mode 600. A node rejects files that others could modify, and Git does not preserve that
     * mode.
     */
    private Path copy(Release release, String name) throws IOException {
        Path copy = Files.copy(release.state().resolve(name), directory.resolve(name));
        return Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-------"));
    }

    private static void addKeys(Path file, List<String> found) throws IOException, GeneralSecurityException {
        try (KeyRing ring = new KeyRingFile(file).read().orElseThrow()) {
            KeyId newest = Objects.requireNonNull(ring.newest());
            List<byte[]> derivedKeys = ring.derived("compatibility");
            found.add("  keys " + derivedKeys.size() + ", newest of epoch " + newest.epoch() + ", tag " + newest.tag()
                    + ", current " + newest.equals(ring.current()) + ", next due at "
                    + Instant.ofEpochMilli(ring.dueMillis()));
            for (byte[] derived : derivedKeys) {
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(derived);
                found.add("  a key made of it has the SHA-256 " + HexFormat.of().formatHex(hash));
            }
        }
    }
}
