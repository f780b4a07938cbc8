package io.dunlin.daemon.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that changes are detected when a file is written in place, replaced as editors do, or swapped by a symbolic
 * link as Kubernetes does.
 */
@Timeout(30)
class FileWatcherTest {
    @TempDir
    private Path directory;

    /** The file's content at each detected change. */
    private final BlockingQueue<String> found = new LinkedBlockingQueue<>();

    private FileWatcher watch(Path file) throws IOException {
        var watch = new FileWatcher(Supervisor.standalone(), file);
        watch.start(() -> {
            try {
                found.add(Files.readString(file));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return watch;
    }

    private void finds(String text) throws InterruptedException {
        assertThat(found.poll(20, TimeUnit.SECONDS)).isEqualTo(text);
    }

    @Test
    void inPlaceWritesAndRenamesAreDetected() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), "first");
        try (var _ = watch(file)) {
            Files.writeString(file, "second");
            finds("second");
            Files.move(
                    Files.writeString(directory.resolve(".node.yaml.swp"), "third, by an editor"),
                    file,
                    StandardCopyOption.REPLACE_EXISTING);
            finds("third, by an editor");
            Files.writeString(file, "fourth");
            finds("fourth");
        }
        assertThat(found).isEmpty();
    }

    @Test
    void aBurstOfWritesIsOneChange() throws Exception {
        Path file = Files.writeString(directory.resolve("node.yaml"), "");
        try (var _ = watch(file)) {
            for (int i = 1; i <= 50; i++) {
                Files.writeString(file, "x".repeat(i));
            }
            finds("x".repeat(50));
        }
        assertThat(found).isEmpty();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void aRetargetedLinkIsDetected() throws Exception {
        Path file = directory.resolve("node.yaml");
        Path data = directory.resolve("..data");
        Files.createSymbolicLink(file, Path.of("..data/node.yaml"));
        for (String version : new String[] {"v1", "v2"}) {
            Files.writeString(Files.createDirectory(directory.resolve(version)).resolve("node.yaml"), version);
        }
        Files.createSymbolicLink(data, Path.of("v1"));
        try (var _ = watch(file)) {
            Files.move(
                    Files.createSymbolicLink(directory.resolve("..next"), Path.of("v2")),
                    data,
                    StandardCopyOption.ATOMIC_MOVE);
            finds("v2");
        }
    }
}
