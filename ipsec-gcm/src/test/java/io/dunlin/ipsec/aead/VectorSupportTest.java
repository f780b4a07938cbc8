package io.dunlin.ipsec.aead;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VectorSupportTest {
    @ParameterizedTest
    @CsvSource({
        "0x1f, aes sse4_2, ''",
        "0x7f, aes avx avx2, ''",
        "0xff, avx avx2 avx512f, ''",
        "0x7f, aes sse4_2, avx",
        "0x7f, aes avx2 avx_vnni, avx",
        "0xff, avx avx2, avx512f"
    })
    void anExtensionThatIsPresentButDisabledRulesOutTheLibrary(
            long features, String flags, String disabled, @TempDir Path directory) throws IOException {
        Path cpuinfo = Files.writeString(directory.resolve("cpuinfo"), "processor\t: 0\nflags\t\t: " + flags + "\n");

        assertThat(VectorSupport.obstacle(features, cpuinfo).orElse(""))
                .isEqualTo(
                        disabled.isEmpty()
                                ? ""
                                : "the processor has " + disabled + ", but the operating system has disabled it");
    }

    @Test
    void withoutTheKernelsListTheLibraryIsNotTrusted(@TempDir Path directory) {
        assertThat(VectorSupport.obstacle(0x7f, directory.resolve("none")).orElseThrow())
                .startsWith("cannot tell");
    }
}
