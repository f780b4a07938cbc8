package io.dunlin.node.platform;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinuxPlatformTest {

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 1", "4, 2", "6, 3", "8, 4", "64, 4"})
    void derivesTheWorkerCountFromTheCores(int cores, int workers) {
        assertThat(LinuxPlatform.workersFor(cores)).isEqualTo(workers);
    }
}
