package io.dunlin.compatibility.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Release;
import io.dunlin.ipsec.rotation.internal.KeyId;
import io.dunlin.ipsec.rotation.internal.KeyRing;
import io.dunlin.ipsec.rotation.internal.KeyRingFile;
import io.dunlin.node.state.addresses.StoredAddresses;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.vxlan.wire.IpAddress;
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
import java.util.Set;
import java.util.stream.Collectors;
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
        List<String> found = new ArrayList<>(List.of(lines.getFirst()));
        Set<IpAddress> released = lines.stream()
                .filter(line -> line.endsWith(" is in quarantine"))
                .map(line ->
                        IpAddress.parse(line.replace(" is in quarantine", "").strip()))
                .collect(Collectors.toSet());
        found.add("gossip.key");
        KeyFileReader.read(copy(release, "gossip.key")).keys().forEach(key -> found.add("  " + key.fingerprint()));
        for (int host = 1; host <= 2; host++) {
            String node = "host" + host;
            found.add(node + ".ring");
            addKeys(copy(release, node + ".ring"), found);
            found.add(node + ".pools");
            var pools = new StoredAddresses(copy(release, node + ".pools"), node, released);
            List<String> migrated = pools.lines();
            assertThat(pools.lines()).as("the rewritten file").isEqualTo(migrated);
            for (String line : migrated) {
                // The archived text lists host2's addresses only under host1, which had allocated them.
                if (!line.contains(" of host2 has ") || !found.contains("  " + line)) {
                    found.add("  " + line);
                }
            }
        }
        if (lines.size() == 1) { // add-release wrote only the time; afterwards the checksum protects the file
            Files.write(expected, found);
            return;
        }
        // Counts and the numbers of requests are no longer stored.
        List<String> stored = lines.stream()
                .filter(line -> !line.contains(": size "))
                .map(line -> line.replaceFirst(" by attempt .*", ""))
                .toList();
        assertThat(found).as("files of %s", release).isEqualTo(stored);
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
