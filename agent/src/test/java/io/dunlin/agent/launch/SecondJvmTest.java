package io.dunlin.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class SecondJvmTest {
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "containers run on Linux")
    void onlyAnotherJvmThatStartedEarlierCounts() throws IOException {
        ProcessHandle jvm = ProcessHandle.current();
        Process younger = new ProcessBuilder("cat").start();
        try {
            assertThat(SecondJvm.hasOlderJvm(younger.toHandle(), Stream.of(jvm)))
                    .isTrue();
            assertThat(SecondJvm.hasOlderJvm(jvm, Stream.of(jvm, younger.toHandle())))
                    .isFalse();
        } finally {
            younger.destroy();
        }
    }
}
