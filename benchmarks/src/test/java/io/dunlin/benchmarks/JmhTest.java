package io.dunlin.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class JmhTest {
    private final Jmh jmh = new Jmh(Arguments.of("HotLoop"));

    @Test
    void comparesBothDirectionsForFourKindsOfTrafficOnOneAndTwoThreads() {
        assertThat(jmh.cases()).filteredOn(Case::isCompared).hasSize(2 * 4 * 2).doesNotHaveDuplicates();
    }

    @Test
    void usesTheDaemonsCompilerFlagsWithItsOwnHeap() {
        assertThat(jmh.jvmFlags())
                .contains("-XX:CompileCommand=dontinline,io.dunlin.node.packet.path.OutboundPath::run")
                .filteredOn(flag -> flag.startsWith("-Xm"))
                .containsExactly("-Xms512m", "-Xmx512m");
    }

    @Test
    void selectsEveryBenchmarkIfNoneIsNamed() {
        assertThat(new Jmh(Arguments.of()).cases())
                .containsAll(jmh.cases())
                .hasSizeGreaterThan(jmh.cases().size());
    }

    @Test
    void theHotLoopMayAllocateOnlyWithTheCipherOfTheJdk() {
        List<Case> cases = Case.combinations(
                jmh.cases().getFirst().benchmark(), Map.of("cipher", new String[] {"openssl", "jdk"}));

        assertThat(cases).map(Case::mayAllocate).containsExactly(false, true);
    }

    /** If the baseline's JVM saw this build, that would be compared with itself, and no slowdown would ever fail. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the baseline is built only on Linux")
    void anEmptyBaselineFailsTheComparison(@TempDir Path empty) throws IOException {
        var headers = new Jmh(Arguments.of("HeaderBenchmark"));
        try (var comparison = new Comparison(headers, empty)) {
            assertThatThrownBy(() -> comparison.measure(headers.cases().getFirst()))
                    .hasMessageContainingAll("ClassNotFoundException", "is in the baseline");
        }
    }
}
