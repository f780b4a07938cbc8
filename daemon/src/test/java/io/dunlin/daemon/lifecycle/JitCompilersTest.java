package io.dunlin.daemon.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JitCompilersTest {
    @ParameterizedTest
    @CsvSource({"-Xmixed, true", "-XX:-TieredCompilation, true", "-XX:TieredStopAtLevel=1, false", "-Xint, false"})
    void recognizesTheModesOfARealJvm(String option, boolean canOptimize) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        // The last line ends with the value of java.vm.info.
        String version = Program.run(Duration.ofMinutes(1), List.of(java, option, "--version"))
                .orFail()
                .output();

        assertThat(JitCompilers.canOptimize(version)).as(version).isEqualTo(canOptimize);
    }
}
