package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
class ReplyRoutesTest {
    private static final IpAddress ADDRESS = IpAddress.parse("10.66.0.2");
    private static final IpAddress ADDRESS_6 = IpAddress.parse("fd66::2");

    @Test
    void routesOnlyRepliesThroughTheInterface() throws Exception {
        try (var namespace = TestNamespace.create()) {
            assumeTrue(Files.exists(Path.of("/dev/net/tun")), "needs /dev/net/tun");
            var routes = new ReplyRoutes(namespace.namespace(), "eth0", List.of(ADDRESS, ADDRESS_6));
            String before = namespace.json("rule", "show");
            for (int i = 0; i < 2; i++) { // the second interface finds the rules that the first left behind
                try (var _ = TunDevice.named("eth0")
                        .namespace(namespace.namespace())
                        .address(ADDRESS, 24)
                        .address(ADDRESS_6, 64)
                        .open()) {
                    routes.add();
                    assertThat(namespace.json("rule", "show").split("10.66.0.2", -1))
                            .as("one rule")
                            .hasSize(2);
                    assertThat(namespace.json("-6", "rule", "show")).contains("\"src\":\"fd66::2\"");
                    assertThat(namespace.json("route", "get", "203.0.113.1", "from", "10.66.0.2"))
                            .contains("\"dev\":\"eth0\"");
                    assertThat(namespace.json("-6", "route", "get", "2001:db8::1", "from", "fd66::2"))
                            .contains("\"dev\":\"eth0\"");
                    assertThat(namespace.json("route", "get", "203.0.113.1", "ipproto", "udp", "sport", "53"))
                            .as("from a server that listens everywhere")
                            .contains("\"dev\":\"eth0\"", "\"prefsrc\":\"10.66.0.2\"");
                    assertThat(namespace.json("route", "show")).doesNotContain("default");
                }
            }
            routes.remove();
            assertThat(namespace.json("rule", "show")).isEqualTo(before);
        }
    }
}
