package io.dunlin.node.syntax.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretAccessTest {
    @ParameterizedTest
    @CsvSource({
        "rw-r--r--, true, SECRET_VOLUME, accepted", // Kubernetes by default
        "r--r-----, true, SECRET_VOLUME, accepted", // Kubernetes with fsGroup, and systemd
        "r--r--r--, false, SECRET_VOLUME, accepted", // Docker, for a program that runs as root
        "rw-r-----, true, WRITABLE, accepted",
        "rw-r--r--, false, READ_ONLY, warned: provide it with mode 0440 .*",
        "rw-r--r--, true, WRITABLE, warned: provide it with mode 0440 .*",
        "rw-rw----, true, WRITABLE, refused: .* chmod go-w key",
        "rw-r-----, false, WRITABLE, refused: .* chmod 600 key",
    })
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void theVerdictDependsOnWhatTheUserCanChange(
            String mode, boolean isProvided, SecretAccess.Mount mount, String verdict) {
        var access = new SecretAccess(Path.of("key"), PosixFilePermissions.fromString(mode), isProvided, mount);
        assertThat(access.refusal()
                        .map("refused: "::concat)
                        .or(() -> access.remedyIfPublic().map("warned: "::concat))
                        .orElse("accepted"))
                .matches(verdict);
    }
}
