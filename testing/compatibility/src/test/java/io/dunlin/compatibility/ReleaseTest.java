package io.dunlin.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the archived files of the releases are not modified or removed by accident. */
class ReleaseTest {
    private static final String SUMS = "SHA256SUMS";

    static Stream<Path> archives() {
        return Stream.concat(Release.all().stream().map(Release::folder), Release.entries(Path.of("stored")).stream());
    }

    @Test
    void keepsEveryRelease() {
        assertThat(Release.all())
                .map(Release::name)
                .contains("0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0");
    }

    @Test
    void keepsASwarmOfEveryFormatVersion() {
        assertThat(StoredSwarm.all())
                .map(StoredSwarm::toString)
                .contains(
                        "swarm-1",
                        "swarm-2",
                        "swarm-4",
                        "swarm-5",
                        "swarm-6",
                        "swarm-7",
                        "swarm-8",
                        "0.5.0",
                        "fresh-0.7.0",
                        "snapshot-0.7.0",
                        "lagging-0.8.0",
                        "0.8.0");
    }

    @ParameterizedTest
    @MethodSource("archives")
    void archivedFilesAreUnchanged(Path folder) throws IOException, GeneralSecurityException {
        Map<String, String> listed = new TreeMap<>();
        for (String line : Files.readAllLines(folder.resolve(SUMS))) {
            String[] sumAndFile = line.split(" +", 2);
            listed.put(sumAndFile[1], sumAndFile[0]);
        }
        assertThat(sums(folder)).as("The files in %s must not change", folder).isEqualTo(listed);
    }

    private static Map<String, String> sums(Path folder) throws IOException, GeneralSecurityException {
        Map<String, String> sums = new TreeMap<>();
        List<Path> files;
        try (var all = Files.walk(folder)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            String name = folder.relativize(file).toString();
            if (!name.equals(SUMS)) {
                byte[] sum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
                sums.put(name, HexFormat.of().formatHex(sum));
            }
        }
        return sums;
    }
}
