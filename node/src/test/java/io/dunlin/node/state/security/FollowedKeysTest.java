package io.dunlin.node.state.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.Problem;
import io.dunlin.node.syntax.files.KeyFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FollowedKeysTest {
    private static final String OLD = "E".repeat(43) + "=";
    private static final String NEW = "Q".repeat(43) + "=";

    private final KeyRing ring;
    private final List<String> reports = new ArrayList<>();
    private final Path file;
    private final FollowedKeys keys;
    private long nanos;

    FollowedKeysTest(@TempDir Path directory) throws IOException {
        file = Files.writeString(Files.createTempFile(directory, "secret", ""), OLD);
        ring = KeyFileReader.read(file);
        keys = follow();
    }

    private FollowedKeys follow() {
        return FollowedKeys.of(ring, () -> nanos, reports::add).orElseThrow();
    }

    private void change(FollowedFile follower, String... lines) throws IOException {
        Files.write(file, List.of(lines));
        follower.poll();
        follower.poll();
    }

    private List<String> installed() {
        return ring.keys().stream()
                .map(key -> Base64.getEncoder().encodeToString(key.getEncoded()))
                .toList();
    }

    @Test
    void theRingFollowsEachStepOfARotation() throws IOException {
        for (List<String> step : List.of(List.of(OLD), List.of(OLD, NEW), List.of(NEW, OLD), List.of(NEW))) {
            change(keys, String.join("\n", step));
            assertThat(installed()).isEqualTo(step);
        }
        assertThat(reports)
                .hasSize(3)
                .endsWith("key file " + file + " has changed: using key "
                        + ring.primary().fingerprint());
    }

    @Test
    void aReplacedPrimaryKeyIsAcceptedUntilTheGracePeriodEnds() throws IOException {
        change(keys, NEW);
        nanos += FollowedKeys.GRACE.toNanos() - 1;
        change(keys, "# This change does not extend the period.", NEW);
        assertThat(installed()).containsExactly(NEW, OLD);
        nanos++;
        keys.poll();
        assertThat(installed()).containsExactly(NEW);
    }

    @Test
    void aKeyThatReturnsToTheFileStays() throws IOException {
        change(keys, NEW);
        change(keys, NEW, OLD);
        nanos += FollowedKeys.GRACE.toNanos();
        keys.poll();
        assertThat(installed()).containsExactly(NEW, OLD);
    }

    @Test
    void aHalfWrittenKeyIsNotUsed() throws IOException {
        Files.writeString(file, NEW.substring(0, 32));
        keys.poll();
        assertThat(installed()).containsExactly(OLD);
    }

    @Test
    void aBrokenFileChangesNothingAndIsAProblemUntilItIsRepaired() throws IOException {
        String tooMany = IntStream.range(10, 10 + KeyRing.MAX_KEYS)
                .mapToObj(i -> i + NEW.substring(2))
                .collect(Collectors.joining("\n"));
        for (String broken : List.of("", NEW + "\nnot a key", tooMany)) {
            change(keys, broken);
            assertThat(installed()).containsExactly(OLD);
            assertThat(keys.problems()).extracting(Problem::kind).containsExactly(Problem.ERROR);
            assertThat(keys.problems().toString()).doesNotContain("QQQQ");
            change(keys, OLD);
            assertThat(keys.problems()).isEmpty();
        }
        Files.delete(file);
        keys.poll();
        keys.poll();
        assertThat(keys.problems().toString()).contains("does not exist");
    }

    @Test
    void aRetiringKeyIsNamedByItsFingerprintUntilItIsRefused() throws IOException {
        String fingerprint = ring.primary().fingerprint();
        change(keys, NEW);
        nanos += Duration.ofSeconds(100).toNanos();
        assertThat(keys.problems()).extracting(Problem::kind).containsExactly(Problem.SECURITY);
        assertThat(keys.problems().toString())
                .contains(fingerprint, "another 200 s")
                .doesNotContain("EEEE", "QQQQ");
        nanos += FollowedKeys.GRACE.toNanos();
        keys.poll();
        assertThat(keys.problems()).isEmpty();
    }

    @Test
    void aBrokenFileDoesNotExtendTheGracePeriod() throws IOException {
        change(keys, NEW);
        change(keys, "not a key");
        assertThat(keys.problems()).extracting(Problem::kind).containsExactly(Problem.ERROR, Problem.SECURITY);
        nanos += FollowedKeys.GRACE.toNanos();
        keys.poll();
        assertThat(installed()).containsExactly(NEW);
    }

    @Test
    void aRestartWithTheSameRingEndsTheGracePeriod() throws IOException {
        change(keys, NEW);
        keys.close();
        change(follow(), NEW);
        assertThat(installed()).containsExactly(NEW);
    }

    @Test
    void aClosedRingIsAProblem() throws IOException {
        var _ = ring.retain();
        ring.close();
        change(keys, NEW);
        assertThat(installed()).containsExactly(OLD);
        assertThat(keys.problems().toString()).contains("the key ring is closed");
    }
}
