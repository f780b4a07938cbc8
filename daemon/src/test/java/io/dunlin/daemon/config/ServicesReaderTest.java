package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.GOOD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.overlay.input.BadInput;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests services and their backends in the configuration file. */
class ServicesReaderTest {
    private static String withService(String service) {
        return GOOD.replace("routes: [0.0.0.0/0]}", "service: web, weight: 2}") + "    services:\n      - " + service
                + "\n";
    }

    @Test
    void warnsOfAnEndpointWhoseServiceOnlyResemblesOneOfTheFile() {
        assertThat(NodeFile.parse("node.yaml", withService("{name: webb, allowFrom: [api]}"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("node.yaml", "names the service \"web\"", "the rules of \"webb\"");
        assertThat(NodeFile.parse("node.yaml", withService("{name: WEB}")).warnings())
                .isEmpty();
        assertThat(NodeFile.parse("node.yaml", withService("{name: database}")).warnings())
                .isEmpty();
    }

    @Test
    void readsServicesAndTheirBackends() {
        var network = NodeFile.parse(
                        "node.yaml",
                        withService(
                                "{name: web, ports: [80:8080, 53/udp], vips: [10.0.0.80], strategy: client-hash,"
                                        + " preferLocal: true, health: tcp:8080, healthInterval: 1s, healthTimeout: 0.5s, healthRetries: 2}"))
                .networks()
                .getFirst();
        assertThat(network.services().getFirst().spec())
                .isEqualTo(ServiceSpec.named("web")
                        .port(ServicePort.tcp(80).to(8080))
                        .port(ServicePort.udp(53))
                        .vip("10.0.0.80")
                        .strategy(Strategy.CLIENT_HASH)
                        .preferLocal()
                        .health(HealthCheck.tcp(8080)
                                .interval(Duration.ofSeconds(1))
                                .timeout(Duration.ofMillis(500))
                                .retries(2)));
        var endpoint = network.endpoints().getFirst().spec();
        assertThat(endpoint.service()).isEqualTo("web");
        assertThat(endpoint.weight()).isEqualTo(2);
        assertThat(NodeFile.parse("node.yaml", withService("{name: web, mode: dnsrr}"))
                        .networks()
                        .getFirst()
                        .services()
                        .getFirst()
                        .spec())
                .isEqualTo(ServiceSpec.named("web").dnsRoundRobin());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mode: nat | .mode: unknown mode "nat": expected vip or dnsrr
            strategy: random | .strategy: unknown strategy "random": expected round-robin, least-flows or client-hash
            ports: [80, http] | '.ports[1]: invalid port "http": expected PORT[:TARGET][/tcp|/udp], such as 80, 80:8080 or 53/udp'
            'vips: [10.0.0.5], mode: dnsrr' | : service "web" has VIPs [10.0.0.5] in DNS round robin mode: remove the VIPs or use VIP mode
            health: icmp | : invalid health check "icmp": expected tcp:PORT or udp:PORT
            healthInterval: 1s | : a health check interval, timeout or retry count needs a health check: add tcp:PORT or udp:PORT
            healthTimeout: 1s | : a health check interval, timeout or retry count needs a health check: add tcp:PORT or udp:PORT
            healthRetries: 2 | : a health check interval, timeout or retry count needs a health check: add tcp:PORT or udp:PORT
            'health: "tcp:80", healthInterval: 0s' | : invalid health check interval PT0S: expected PT0.1S to PT1H
            'health: "tcp:80", healthInterval: 0.0001s' | : invalid health check interval PT0.0001S: expected PT0.1S to PT1H
            'health: "tcp:80", healthInterval: 99999999999999h' | : invalid health check interval PT99999999999999H: expected PT0.1S to PT1H
            'health: "tcp:80", healthTimeout: 0s' | : invalid health check timeout PT0S: expected PT0.01S to PT1M
            'health: "tcp:80", healthTimeout: 99999999999999h' | : invalid health check timeout PT99999999999999H: expected PT0.01S to PT1M
            'health: "tcp:80", healthRetries: 0' | : invalid health check retries 0: expected 1 to 100
            """)
    void anInvalidServiceIsReportedWithItsLocation(String service, String reason) {
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", withService("{name: web, " + service + "}")))
                .isInstanceOf(BadInput.class)
                .hasMessage("node.yaml:14: networks[0].services[0]" + reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {name: WEB} | 15: networks[0].services[1]: service "WEB" is already defined in network "backend" ("web", node.yaml:14: networks[0].services[0]): use a unique name (names are case-insensitive)
            {name: db, vips: [10.0.0.80]} | 15: networks[0].services[1]: address 10.0.0.80 of service "db" is already used by service "web"
            {name: db, vips: [10.0.0.2]} | 15: networks[0].services[1]: address 10.0.0.2 of service "db" is already used by endpoint "web.1"
            {name: db, vips: [10.0.0.3]} | 15: networks[0].services[1]: address 10.0.0.3 of service "db" is already used by endpoint "web.2"
            {name: db, vips: [10.0.1.80]} | 15: networks[0].services[1]: address 10.0.1.80 is outside the subnets [10.0.0.0/24, fd00:a::/64] of network "backend"
            {name: db, vips: [10.0.0.1]} | 15: networks[0].services[1]: address 10.0.0.1 is the gateway of 10.0.0.0/24: service addresses start at 10.0.0.2
            {name: db, vips: [10.0.0.255]} | 15: networks[0].services[1]: address 10.0.0.255 is the broadcast address of 10.0.0.0/24, which no service can have
            {name: db, vips: ["fd00:a::"]} | 15: networks[0].services[1]: address fd00:a:: is the network address of fd00:a::/64, which no service can have
            """)
    void aConflictingServiceIsRejected(String second, String reason) {
        String file = withService("{name: web, vips: [10.0.0.80]}\n      - " + second);
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", file))
                .isInstanceOf(BadInput.class)
                .hasMessage("node.yaml:" + reason);
    }

    @Test
    void readsPublishedPorts() {
        var network = NodeFile.parse("node.yaml", withService("{name: web, ports: [80:8080], publish: [8088:80]}"))
                .networks()
                .getFirst();
        assertThat(network.ports())
                .extracting(DesiredNetwork.Port::spec)
                .containsExactly(new DesiredNetwork.Publication("web", PublishedPort.tcp(8088, 80)));
        assertThatThrownBy(() ->
                        NodeFile.parse("node.yaml", withService("{name: web, ports: [80:8080], publish: [8088:8080]}")))
                .hasMessage(
                        "node.yaml:14: networks[0].services[0]: service \"web\": cannot publish target port 8080/tcp: the service exposes only [80:8080/tcp]");
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", withService("{name: web, publish: [7946:80]}")))
                .hasMessageStartingWith("node.yaml:14: networks[0].services[0].publish[0]: published port 7946/tcp is");
    }

    @Test
    void readsThePortsOptions() {
        String port = "published=8088,target=80,protocol=tcp,mode=ingress,proxy=v2,balancer=192.0.2.0/24";
        assertThat(NodeFile.parse("node.yaml", withService("{name: web, publish: [\"" + port + "\"]}"))
                        .networks()
                        .getFirst()
                        .ports())
                .extracting(each -> each.spec().port().toString())
                .containsExactly(port);
    }

    @Test
    void aServiceMayHaveAnEndpointsName() {
        assertThat(NodeFile.parse("node.yaml", withService("{name: web.1, vips: [10.0.0.80]}"))
                        .networks()
                        .getFirst()
                        .services())
                .hasSize(1);
    }
}
