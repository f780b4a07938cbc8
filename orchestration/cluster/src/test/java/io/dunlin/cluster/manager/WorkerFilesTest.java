package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkerFilesTest {
    private final Semaphore delays = new Semaphore(0);
    private final Host host = new Host(Clock.systemUTC(), () -> 0, _ -> delays.acquire(), new SecureRandom());

    @TempDir
    Path directory;

    private byte[] stored() throws IOException {
        try (var files = new WorkerFiles(directory, host)) {
            return files.read("file").orElseThrow();
        }
    }

    @Test
    void onlyTheLatestDeferredContentIsWrittenAfterTheDelay() throws IOException {
        try (var files = new WorkerFiles(directory, host)) {
            var encoded = new CompletableFuture<Integer>();
            for (int value : List.of(1, 2)) {
                files.writeLater("file", () -> {
                    encoded.complete(value);
                    return new byte[] {(byte) value};
                });
            }
            assertThat(files.read("file")).isEmpty();
            delays.release();
            assertThat(encoded).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(2);
            assertThat(files.read("file").orElseThrow()).containsExactly(2);
        }
    }

    @Test
    void closingWritesDeferredContentUnlessALaterWriteHasReplacedIt() throws IOException {
        try (var files = new WorkerFiles(directory, host)) {
            files.writeLater("file", () -> new byte[] {1});
        }
        assertThat(stored()).containsExactly(1);
        try (var files = new WorkerFiles(directory, host)) {
            files.writeLater("file", () -> new byte[] {2});
            files.writeEventually("file", new byte[] {3});
        }
        assertThat(stored()).containsExactly(3);
    }
}
