package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.host.NativeCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LinuxTest {
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "checks that Linux is recognized")
    void isAvailableWhereTheseTestsRun() {
        assertThat(Linux.unavailableReason()).isEmpty();
        assertThat(Linux.isAvailable()).isTrue();
    }

    @Test
    void saysWhyItIsNotAvailable() {
        assertThat(NativeCalls.unavailableReason("Mac OS X", "aarch64", true, null))
                .hasValue("the operating system is Mac OS X, not Linux");
        assertThat(NativeCalls.unavailableReason("Linux", "riscv64", true, null))
                .hasValue("the processor architecture is riscv64, not x86-64 or aarch64");
        assertThat(NativeCalls.unavailableReason("Linux", "aarch64", false, null))
                .hasValue("native access is not enabled: start java with --enable-native-access=ALL-UNNAMED");
        assertThat(NativeCalls.unavailableReason("Linux", "amd64", false, "io.dunlin.vxlan"))
                .hasValue("native access is not enabled: start java with --enable-native-access=io.dunlin.vxlan");
    }
}
