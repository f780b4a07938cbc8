package io.dunlin.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the device policy of the package's systemd unit, which also applies to root. */
class DebianUnitTest {
    private static final Path UNIT = Path.of("../../packaging/debian/dunlin.service");

    /** The module that makes the node's system calls. */
    private static final Path SOURCES = Path.of("../../vxlan-core/src/main/java");

    private static final Pattern DEVICE = Pattern.compile("\"(/dev/[\\w/]+)\"");

    @Test
    void theUnitAllowsEachDeviceThatTheNodeOpens() throws IOException {
        Set<String> opened = new TreeSet<>();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                DEVICE.matcher(Files.readString(file)).results().forEach(match -> opened.add(match.group(1)));
            }
        }
        List<String> allowed = Files.readAllLines(UNIT).stream()
                .filter(line -> line.startsWith("DeviceAllow="))
                .map(line -> line.split("[= ]", -1)[1])
                .toList();

        assertThat(opened).contains("/dev/vmclock0").containsExactlyInAnyOrderElementsOf(allowed);
    }

    @Test
    void theDriverOfVmClockIsLoadedBeforeSystemdLooksForItsDevice() throws IOException {
        assertThat(Files.readAllLines(UNIT))
                .contains("Wants=modprobe@ptp_vmclock.service", "After=modprobe@ptp_vmclock.service");
    }
}
