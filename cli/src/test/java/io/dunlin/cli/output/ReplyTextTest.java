package io.dunlin.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cli.service.AccessWarnings;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.PoolsReply;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.daemon.text.NetworkText;
import io.dunlin.daemon.text.ServiceText;
import io.dunlin.daemon.text.TaskText;
import io.dunlin.node.PublishedPort;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplyTextTest {
    private static ServicesReply.Service service(
            String mode, List<String> vips, List<String> ports, List<PublishedPorts.Port> published) {
        return service(mode, vips, ports, published, null);
    }

    private static ServicesReply.Service service(
            String mode,
            List<String> vips,
            List<String> ports,
            List<PublishedPorts.Port> published,
            @Nullable ServiceAccess access) {
        return new ServicesReply.Service(
                "backend",
                "web",
                mode,
                vips,
                ports,
                "least-flows",
                true,
                new ServicesReply.Health("tcp:8080", 500, 500, 3),
                "n",
                List.of("n"),
                List.of(new ServicesReply.Backend("web.1", "n", List.of("10.0.0.2"), 2, "healthy", 0, null, null)),
                new PublishedPorts(published),
                null,
                null,
                Map.of(),
                List.of(),
                access);
    }

    private static ServicesReply.Service publishedWith(@Nullable ServiceAccess access) {
        return service(
                "vip",
                List.of(),
                List.of(),
                PublishedPorts.of(List.of(PublishedPort.tcp(8080, 80))).ports(),
                access);
    }

    @Test
    void theDetailsListTheAccessRules() {
        assertThat(ServiceText.details(publishedWith(new ServiceAccess(List.of("api:80", "outside"), "enforce", 3, 0))))
                .containsSequence(
                        "  allow from: api:80",
                        "  allow from: outside",
                        "  allow mode: enforce, packets on this node: 3 denied, 0 audited");
    }

    @Test
    void removingAServiceWithBackendsSaysThatItsRulesStay() {
        assertThat(AccessWarnings.ofRemoval(publishedWith(null))).isEmpty();
        assertThat(AccessWarnings.ofRemoval(publishedWith(new ServiceAccess(List.of("api"), "enforce", 0, 0))))
                .singleElement()
                .asString()
                .contains("stay in force", "--allow-all web");
    }

    @Test
    void surprisingAccessRulesCauseAWarning() {
        var removal = new AccessChange(List.of(), List.of(), List.of("api"), null, false);

        assertThat(AccessWarnings.of(publishedWith(null), AccessChange.NONE, List.of()))
                .isEmpty();
        assertThat(AccessWarnings.of(
                        publishedWith(new ServiceAccess(List.of("nobody"), "enforce", 0, 0)), removal, List.of()))
                .isEmpty();
        assertThat(AccessWarnings.of(
                        publishedWith(new ServiceAccess(List.of("web"), "enforce", 0, 0)), removal, List.of()))
                .singleElement()
                .asString()
                .contains("add the rule \"outside\"");
        assertThat(AccessWarnings.of(
                        publishedWith(new ServiceAccess(List.of("outside:80"), "enforce", 0, 0)), removal, List.of()))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                   | all         | no service is named all, so the rule all admits nobody: to admit everyone, run
                   | wbe:80      | no service is named wbe, so the rule wbe:80 admits nobody until one is created
                   | WEB:8080    | names port 8080, but rules apply to the backends' ports: use 80
            81:90  | web:81      | names port 81, but rules apply to the backends' ports: use 90
            81:90  | web:5432    | names no port that service web declares for its backends: expected one of [80, 90]
            81:90  | web:85-95   |
            81:90  | web/icmp    |
                   | web:5432    |
                   | endpoint=x  |
            """)
    void aRuleThatProbablyAdmitsNobodyCausesAWarning(@Nullable String port, String rule, @Nullable String expected) {
        ServicesReply.Service web = service(
                "vip",
                List.of(),
                port == null ? List.of() : List.of(port),
                PublishedPorts.of(List.of(PublishedPort.tcp(8080, 80))).ports(),
                new ServiceAccess(List.of(rule, "outside"), "enforce", 0, 0));

        List<String> warnings = AccessWarnings.of(web, AccessChange.of(List.of(rule), null), List.of(web));

        assertThat(warnings).hasSize(expected == null ? 0 : 1).allMatch(warning -> warning.contains(expected));
    }

    @Test
    void aServiceHasASummaryAndDetails() {
        var service = service("vip", List.of("10.0.0.4"), List.of("80:8080/tcp", "53/udp"), List.of());
        assertThat(ServiceText.summary(service))
                .isEqualTo("backend/web: 10.0.0.4, 80:8080/tcp, 53/udp, 1 of 1 backends healthy");
        assertThat(ServiceText.details(service))
                .containsExactly(
                        "service web of network backend, created by n, announced by n",
                        "  VIP 10.0.0.4, ports 80:8080/tcp, 53/udp, least-flows, prefers local",
                        "  health: tcp:8080 every 500 ms, timeout 500 ms, 3 retries",
                        "  web.1 on n: 10.0.0.2, weight 2, healthy, flows from this node 0");
    }

    @Test
    void aServiceWithoutAVirtualIpShowsItsMode() {
        assertThat(ServiceText.details(service("dnsrr", List.of(), List.of(), List.of())))
                .contains("  dnsrr, all ports, least-flows, prefers local");
    }

    @Test
    void publishedPortsAreShownWithTheirOptions() {
        var port = new PublishedPorts.Port("tcp", 80, 8080, "ingress", "192.0.2.1", "v1", false, List.of());
        var service = service("vip", List.of("10.0.0.4"), List.of(), List.of(port));
        assertThat(ServiceText.summary(service)).contains(", published 192.0.2.1:8080->80/tcp proxy=v1, ");
        assertThat(ServiceText.details(service)).contains("  published: 192.0.2.1:8080->80/tcp proxy=v1");
    }

    @ParameterizedTest
    @CsvSource({"-5, 0 s", "59, 59 s", "60, 1 min", "7199, 119 min", "7200, 2 h", "172799, 47 h", "172800, 2 days"})
    void aTasksAgeIsRoundedDownToOneUnit(long seconds, String age) {
        var task = new TasksReply.Task(
                "id", "web.1", "web", "n", "nginx", "running", 0, "", 1, "", 0, null, true, false, null);
        assertThat(TaskText.table(new TasksReply(List.of(task), "", List.of()), seconds * 1000)
                        .getLast())
                .contains(" running " + age + " ago ");
    }

    @Test
    void networksFormATable() {
        var network = new NetworksReply.Network(
                "backend", 7, List.of("10.0.0.0/24"), 1450, false, true, false, 0, "command", false, null, null);
        assertThat(NetworkText.table(new NetworksReply(List.of(network))))
                .containsExactly(
                        "NAME      VNI   SUBNETS       MTU    OPTIONS    ENDPOINTS   MADE BY",
                        "backend   7     10.0.0.0/24   1450   internal   0           command");
    }

    @Test
    void poolsAreFollowedByNetworksAndTheirSubnets() {
        var subnet = new PoolsReply.PoolUsage("10.0.0.0/24", "253", "1", "0", "252");
        var pools = new PoolsReply(
                List.of(new PoolsReply.PoolUsage("VNIs 4096 to 16777215", "16773120", "0", "0", "16773120")),
                List.of(new PoolsReply.Network(
                        "backend", 7, List.of("10.0.0.0/24"), false, false, "n", List.of(subnet), List.of(126L))));
        assertThat(NetworkText.pools(pools))
                .containsExactly(
                        "VNIs 4096 to 16777215: 0 of 16773120 granted, 0 in quarantine",
                        "network backend: VNI 7, [10.0.0.0/24]",
                        "  10.0.0.0/24: 1 of 253 granted, 0 in quarantine, 126 free in this node's share");
    }
}
