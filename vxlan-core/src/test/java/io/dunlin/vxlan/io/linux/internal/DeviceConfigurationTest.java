package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.vxlan.io.linux.TunBuilder;
import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.io.linux.internal.DeviceConfiguration.Fault;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
class DeviceConfigurationTest {
    private static final Map<IpAddress, Cidr> SUBNETS = Map.of(
            IpAddress.parse("10.66.0.2"),
            Cidr.parse("10.66.0.0/24"),
            IpAddress.parse("fd66::2"),
            Cidr.parse("fd66::/64"));
    private static final String BOUNCE = "link set eth0 down; link set eth0 up";

    private final List<TunDevice> devices = new ArrayList<>();
    private TestNamespace namespace;

    @BeforeEach
    void createNamespace() throws Exception {
        assumeTrue(Files.exists(Path.of("/dev/net/tun")), "needs /dev/net/tun");
        namespace = TestNamespace.create();
        devices.add(TunDevice.named("vpn").namespace(namespace.namespace()).open());
    }

    @AfterEach
    void deleteNamespace() throws IOException {
        devices.forEach(TunDevice::close);
        if (namespace != null) {
            namespace.close();
        }
    }

    private DeviceConfiguration attach(String... destinations) throws IOException {
        List<Cidr> routes = Stream.of(destinations).map(Cidr::parse).toList();
        TunBuilder builder = TunDevice.named("eth0").namespace(namespace.namespace());
        SUBNETS.forEach((address, subnet) -> builder.address(address, subnet.prefix()));
        routes.forEach(route -> builder.route(route.base(), route.prefix()));
        devices.add(builder.open());
        var configuration = new DeviceConfiguration(
                devices.getLast(),
                new DeviceConfiguration.Desired(namespace.namespace(), SUBNETS, routes, 4096, false));
        configuration.routeReplies();
        assertThat(configuration.reconcile()).isEmpty();
        return configuration;
    }

    private void ip(String commands) throws Exception {
        for (String command : commands.split("; ", -1)) {
            namespace.ip(command.split(" ", -1));
        }
    }

    /** Returns the addresses, routes and rules, without who has added them, and without the kernel's local table. */
    private List<String> state() throws Exception {
        String all = namespace.ip("-br", "address")
                + namespace.ip("route", "show", "table", "all")
                + namespace.ip("rule")
                + namespace.ip("-6", "rule");
        return all.lines()
                .filter(line -> !line.contains("table local"))
                .map(line -> line.replaceAll(" (proto|src) \\S+", "").strip())
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BOUNCE,
                "address flush dev eth0; " + BOUNCE,
                "-4 address flush dev eth0",
                "-6 address flush dev eth0",
                "route del 10.66.0.0/24",
                "route del fd66::/64",
                "route del 198.51.100.0/24",
                "route del 224.0.0.0/4",
                "rule del priority 31789",
                "-6 rule del priority 31789",
                "rule del priority 32770"
            })
    void whatADeviceLosesIsRestored(String commands) throws Exception {
        DeviceConfiguration configuration = attach("198.51.100.0/24", "0.0.0.0/0", "::/0");
        List<String> before = state();
        ip(commands);
        assertThat(state()).isNotEqualTo(before);

        assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.RESTORED);
        assertThat(configuration.reconcile()).isEmpty();
        assertThat(state()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "route del default",
                "-6 route del default",
                "route replace default dev vpn",
                "route del default; route add default dev vpn metric 100",
                "route replace default via 10.66.0.9",
                "route replace blackhole default",
                "route replace unreachable default; -6 route replace unreachable default",
                "route add 0.0.0.0/1 dev vpn; route add 128.0.0.0/1 dev vpn",
                "route add default dev vpn table 7; rule add not fwmark 7 table 7",
                "route replace 198.51.100.0/24 dev vpn",
                "address add 10.77.0.1/24 dev eth0"
            })
    void aWorkloadsOwnChangesAreNeitherUndoneNorReported(String commands) throws Exception {
        DeviceConfiguration configuration = attach("198.51.100.0/24", "0.0.0.0/0", "::/0");
        ip(commands);
        List<String> changed =
                state().stream().filter(line -> !line.startsWith("31788:")).toList();

        assertThat(configuration.reconcile()).isEmpty();
        assertThat(configuration.reconcile()).isEmpty();
        assertThat(state()).filteredOn(line -> !line.startsWith("31788:")).isEqualTo(changed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"route del default", "route replace default via 10.66.0.9"})
    void aDefaultRouteThatTheWorkloadHasGivenUpDoesNotReturnAfterAFlush(String command) throws Exception {
        DeviceConfiguration configuration = attach("0.0.0.0/0");
        ip(command);
        assertThat(configuration.reconcile()).isEmpty();
        ip(BOUNCE);
        assertThat(configuration.reconcile()).isPresent();
        assertThat(namespace.ip("route")).doesNotContain("default");
    }

    @Test
    void aDefaultRouteThatTheWorkloadAddsAfterAFlushIsNotOverridden() throws Exception {
        DeviceConfiguration configuration = attach("0.0.0.0/0");
        ip(BOUNCE + "; route add default dev vpn metric 100");
        assertThat(configuration.reconcile()).isPresent();
        assertThat(namespace.ip("route", "get", "203.0.113.1")).contains("dev vpn");
    }

    @Test
    void aDeviceThatIsDownStaysSoAndGetsItsOverridingRoutesBackAfterwards() throws Exception {
        ip("route add default dev vpn");
        DeviceConfiguration configuration = attach("0.0.0.0/1", "128.0.0.0/1");
        ip("link set eth0 down; link set eth0 name renamed");
        assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.DOWN);
        assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.DOWN);

        ip("link set renamed up");
        assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.RESTORED);
        assertThat(namespace.ip("route", "get", "203.0.113.1")).contains("dev renamed");
    }

    @Test
    void whatCannotBeRestoredIsReportedAndTheRestIsRestored() throws Exception {
        DeviceConfiguration configuration = attach();
        ip("link set eth0 mtu 1000; -4 address flush dev eth0"); // IPv6 needs 1,280 bytes.
        assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.IMPAIRED);
        assertThat(namespace.ip("address")).contains("10.66.0.2/24");
    }

    @Test
    void neitherAMovedDeviceNorItsNamesakeIsConfigured() throws Exception {
        DeviceConfiguration configuration = attach();
        try (var other = TestNamespace.create()) {
            ip("link set eth0 netns " + other.name() + "; link set vpn down; link set vpn name eth0 up");
            other.ip("link", "set", "eth0", "up");
            assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.IMPAIRED);
            assertThat(namespace.ip("address") + other.ip("address")).doesNotContain("10.66.0.2");
        }
    }

    @Test
    void aLooseDeviceIsLeftToItsEngineUntilThatHasFinished() throws Exception {
        devices.add(
                namespace.namespace().call(() -> TunDevice.named("loose").down().open()));
        var configuration = new DeviceConfiguration(
                devices.getLast(),
                new DeviceConfiguration.Desired(NetworkNamespace.named("invisible"), SUBNETS, List.of(), null, true));
        assertThat(configuration.reconcile()).isEmpty();
        try (var container = TestNamespace.create()) {
            ip("link set loose netns " + container.name() + " name eth0 up");
            assertThat(configuration.reconcile()).isEmpty();
            container.ip("address", "add", "10.66.0.2/24", "dev", "eth0");
            container.ip("address", "flush", "dev", "eth0");
            assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.RESTORED);
            assertThat(container.ip("address")).contains("10.66.0.2/24");

            container.ip("route", "add", "default", "via", "10.66.0.1");
            container.ip("route", "add", "default", "via", "fd66::1");
            assertThat(configuration.reconcile()).isEmpty();
            container.ip("link", "set", "eth0", "down");
            container.ip("link", "set", "eth0", "up");
            assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.RESTORED);
            assertThat(container.ip("route")).contains("default via 10.66.0.1");
            assertThat(container.ip("-6", "route")).contains("default via fd66::1");

            container.ip("route", "del", "default");
            assertThat(configuration.reconcile()).isEmpty();
            container.ip("address", "flush", "dev", "eth0");
            assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.RESTORED);
            assertThat(container.ip("route")).as("the workload has deleted it").doesNotContain("default");
        }
    }

    /** Starts a process's work on a persistent device that has no routes of its own, like a container's of Docker. */
    private DeviceConfiguration takeOver(boolean isLoose) throws IOException {
        TunBuilder builder = TunDevice.named("eth0").namespace(namespace.namespace());
        SUBNETS.forEach((address, subnet) -> builder.address(address, subnet.prefix()));
        devices.add(builder.resume("container").open());
        devices.getLast().persist("container");
        var configuration = new DeviceConfiguration(
                devices.getLast(),
                new DeviceConfiguration.Desired(namespace.namespace(), SUBNETS, List.of(), null, isLoose));
        assertThat(configuration.reconcile()).isEmpty();
        return configuration;
    }

    private void stopProcess() {
        devices.getLast().keep();
        devices.removeLast().close();
    }

    private DeviceConfiguration startContainer() throws Exception {
        DeviceConfiguration configuration = takeOver(true);
        ip("route add default via 10.66.0.1; -6 route add default dev eth0");
        assertThat(configuration.reconcile()).isEmpty();
        return configuration;
    }

    @ParameterizedTest
    @ValueSource(strings = {BOUNCE, "link set eth0 down", "-4 address flush dev eth0"})
    void anEnginesDefaultRoutesReturnIfTheyWereFlushedWhileNoProcessRan(String commands) throws Exception {
        var _ = startContainer();
        stopProcess();
        ip(commands);
        var _ = takeOver(false);
        assertThat(state()).contains("default via 10.66.0.1 dev eth0", "default dev eth0 metric 1024 pref medium");
    }

    @Test
    void anEnginesDefaultRoutesReturnAfterAFlushOfAResumedDevice() throws Exception {
        var _ = startContainer();
        stopProcess();
        DeviceConfiguration configuration = takeOver(false);
        ip(BOUNCE);
        assertThat(configuration.reconcile().map(Fault::kind)).contains(Fault.Kind.RESTORED);
        assertThat(state()).contains("default via 10.66.0.1 dev eth0", "default dev eth0 metric 1024 pref medium");
    }

    @Test
    void aDefaultRouteThatTheWorkloadHasDeletedDoesNotReturnWithTheNextProcess() throws Exception {
        DeviceConfiguration configuration = startContainer();
        ip("route del default");
        assertThat(configuration.reconcile()).isEmpty();
        stopProcess();
        ip(BOUNCE);
        var _ = takeOver(false);
        assertThat(namespace.ip("route")).doesNotContain("default");
        assertThat(namespace.ip("-6", "route")).contains("default");

        stopProcess();
        ip("-6 route del default");
        var _ = takeOver(false);
        assertThat(namespace.ip("-6", "route")).doesNotContain("default");
    }

    @Test
    void theAliasOfADeviceWithManyAddressesStillRecordsItsDefaultRoutes() throws Exception {
        TunBuilder builder = TunDevice.named("eth0").namespace(namespace.namespace());
        SUBNETS.forEach((address, subnet) -> builder.address(address, subnet.prefix()));
        for (int i = 1; i <= 5; i++) {
            builder.address(IpAddress.parse("fd77:1111:2222:3333:4444:5555:6666:777" + i), 64);
        }
        devices.add(builder.persistent("sandbox", "node").open());
        ip("route add default via 10.66.0.1");
        var desired = new DeviceConfiguration.Desired(namespace.namespace(), SUBNETS, List.of(), null, true);
        assertThat(new DeviceConfiguration(devices.getLast(), desired).reconcile())
                .isEmpty();
        stopProcess();
        assertThat(namespace.ip("link", "show", "eth0")).contains("via=10.66.0.1");
        assertThat(new LeftoverTuns("node").addressesOf(namespace.namespace(), "eth0"))
                .containsAll(SUBNETS.keySet());
    }
}
