package io.dunlin.overlay.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Resources;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.overlay.settings.Wording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the test reads the kernel's list of locks")
class StateLockTest {
    private static final Wording WORDING = new Wording() {
        @Override
        public String option(String name) {
            return name;
        }

        @Override
        public String option(String name, String value) {
            return name + "=" + value;
        }
    };

    @TempDir
    Path directory;

    private void acquire(Resources resources) throws IOException, InterruptedException {
        StateLock.acquire(directory, Progress.unlimited(WORDING, System::nanoTime, _ -> {}), resources);
    }

    /** The JVM's own table of locks does not notice that the kernel has released one. */
    private boolean isLockedInKernel() throws IOException {
        String inode = ":" + Files.getAttribute(directory.resolve("lock"), "unix:ino") + " ";
        String pid = " " + ProcessHandle.current().pid() + " ";
        return Files.readAllLines(Path.of("/proc/locks")).stream()
                .anyMatch(line -> line.contains(pid) && line.contains(inode));
    }

    @Test
    void aStartThatGivesUpLeavesTheLockWithItsHolderInThisJvm() throws Exception {
        try (var holder = new Resources()) {
            acquire(holder);
            assertThat(isLockedInKernel()).isTrue();

            try (var second = new Resources()) {
                Thread.currentThread().interrupt();
                assertThatThrownBy(() -> acquire(second)).isInstanceOf(InterruptedException.class);
            }

            assertThat(isLockedInKernel()).isTrue();
        }
        assertThat(isLockedInKernel()).isFalse();
    }
}
