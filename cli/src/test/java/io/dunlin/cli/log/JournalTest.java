package io.dunlin.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void isKnownByDeviceAndInode(@TempDir Path directory) throws IOException {
        Path error = Files.createFile(directory.resolve("stderr"));
        Path other = Files.createFile(directory.resolve("other"));
        String stream = Files.getAttribute(error, "unix:dev") + ":" + Files.getAttribute(error, "unix:ino");
        assertThat(Journal.isJournalStream(stream, error)).isTrue();
        assertThat(Journal.isJournalStream(stream, other)).isFalse();
        assertThat(Journal.isJournalStream(stream, directory.resolve("none"))).isFalse();
        assertThat(Journal.isJournalStream(null, error)).isFalse();
    }

    @Test
    void getsThePriorityOfEachLine() {
        assertThat(Journal.lines(LogLevel.WARN, "node host1\n\tat there")).isEqualTo("<4>node host1\n<4>\tat there");
        assertThat(Journal.lines(LogLevel.ERROR, "{}")).isEqualTo("<3>{}");
        assertThat(Journal.lines(LogLevel.INFO, "a")).isEqualTo("<6>a");
        assertThat(Journal.lines(LogLevel.TRACE, "a")).isEqualTo("<7>a");
    }
}
