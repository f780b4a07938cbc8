package io.dunlin.node.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostResolvConfTest {
    private static final IpAddress FIRST = IpAddress.parse("192.0.2.1");
    private static final IpAddress SECOND = IpAddress.parse("192.0.2.2");
    private static final String NAMES_FIRST = "nameserver 192.0.2.1\nsearch one.test\n";
    private static final String NAMES_SECOND = "nameserver 192.0.2.2\nsearch two.test\n"; // same length as the first

    @TempDir
    private Path directory;

    private Path write(String name, String text, long millis) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);
        return Files.setLastModifiedTime(file, FileTime.fromMillis(millis));
    }

    private static List<IpAddress> servers(HostResolvConf host) {
        return host.upstream().servers().stream()
                .map(server -> IpAddress.of(server.getAddress()))
                .toList();
    }

    @Test
    void isReloadedWhenModified() throws IOException {
        Path file = write("resolv.conf", NAMES_FIRST, 1000);
        var host = new HostResolvConf(file, "n1");
        assertThat(servers(host)).containsExactly(FIRST);
        assertThat(host.upstream()).as("not read anew").isSameAs(host.upstream());
        write("resolv.conf", NAMES_SECOND, 1001);
        assertThat(servers(host)).containsExactly(SECOND);
        assertThat(host.search()).containsExactly("two.test");
    }

    @Test
    void isReloadedWhenReplaced() throws IOException {
        Path file = write("resolv.conf", NAMES_FIRST, 1000);
        var host = new HostResolvConf(file, "n1");
        Files.move(write("other", NAMES_SECOND, 1000), file, StandardCopyOption.ATOMIC_MOVE);
        assertThat(servers(host)).containsExactly(SECOND);
    }

    @Test
    void keepsTheLastContentWhileMissing() throws IOException {
        Path file = write("resolv.conf", NAMES_FIRST, 1000);
        var host = new HostResolvConf(file, "n1");
        Files.delete(file);
        assertThat(servers(host)).containsExactly(FIRST);
        write("resolv.conf", NAMES_SECOND, 1000);
        assertThat(servers(host)).containsExactly(SECOND);
    }

    @Test
    void defaultsToLocalhostUntilTheFileExists() throws IOException {
        var host = new HostResolvConf(directory.resolve("resolv.conf"), "n1");
        assertThat(servers(host)).containsExactly(IpAddress.parse("127.0.0.1"));
        write("resolv.conf", NAMES_FIRST, 1000);
        assertThat(servers(host)).containsExactly(FIRST);
    }
}
