package io.dunlin.daemon.handlers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Services, as they are made, shown, drained and removed through the control socket. */
class ServiceRequestsTest extends NodeUnderControl {
    private static ServiceSpec web(String... ports) {
        var spec = ServiceSpec.named("web")
                .strategy(Strategy.LEAST_FLOWS)
                .preferLocal()
                .health(HealthCheck.tcp(8080).interval(Duration.ofMillis(500)));
        for (String port : ports) {
            spec = spec.port(ServicePort.parse(port));
        }
        return spec;
    }

    private static void unasked() {}

    private interface Asking {
        ServicesReply ask(ControlClient client) throws IOException;
    }

    private ServicesReply ask(Asking question) throws IOException {
        try (var client = ControlClient.connect(path)) {
            return question.ask(client);
        }
    }

    private void refuses(Asking question, String reason) {
        assertThatThrownBy(() -> ask(question)).isInstanceOf(BadInput.class).hasMessage("the node refused: " + reason);
    }

    @Test
    void makesShowsDrainsAndRemovesServices() throws IOException {
        refuses(
                client -> client.createService(null, web("80"), ServiceRequestsTest::unasked),
                "node n is part of no network");
        var network = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        network.attach(EndpointSpec.named("web.1").service("web").weight(2).inMemory());
        network.attach(EndpointSpec.named("db").inMemory());
        var health = new ServicesReply.Health("tcp:8080", 500, 500, 3);
        var backend = new ServicesReply.Backend("web.1", "n", List.of("10.0.0.2"), 2, "healthy", 0);
        var service = new ServicesReply.Service(
                "backend",
                "web",
                "vip",
                List.of("10.0.0.4"),
                List.of("80:8080/tcp", "53/udp"),
                "least-flows",
                true,
                health,
                "n",
                List.of("n"),
                List.of(backend),
                new PublishedPorts(List.of()));

        assertThat(ask(client -> client.createService(null, web("80:8080", "53/udp"), ServiceRequestsTest::unasked))
                        .services())
                .containsExactly(service);
        assertThat(ask(ControlClient::services).services()).containsExactly(service);
        assertThat(ask(client -> client.inspectService("backend", "WEB")).services())
                .containsExactly(service);
        assertThat(service.text()).isEqualTo("backend/web: 10.0.0.4, 80:8080/tcp, 53/udp, 1 of 1 backends healthy");
        assertThat(service.lines())
                .containsExactly(
                        "service web of network backend, made by n, told by n",
                        "  VIP 10.0.0.4, ports 80:8080/tcp, 53/udp, least-flows, prefers local",
                        "  health: tcp:8080 every 500 ms, timeout 500 ms, 3 retries",
                        "  web.1 on n: 10.0.0.2, weight 2, healthy, flows from here 0");
        refuses(
                client -> client.createService(null, web("80"), ServiceRequestsTest::unasked),
                "network \"backend\" has a service \"web\" already");
        refuses(
                client -> client.inspectService("front", "web"),
                "node n is not part of network \"front\": it is of [backend]");
        refuses(
                client -> client.drain(null, "web", "db", Duration.ZERO),
                "service \"web\" has no backend \"db\": it has [web.1]");
        refuses(
                client -> client.drain(null, "web", "web.1", Duration.ofDays(2)),
                "drain of PT48H: allowed are 0 s to PT24H");
        assertThat(ask(client -> client.drain(null, "web", "web.1", Duration.ofMinutes(1)))
                        .services()
                        .getFirst()
                        .backends()
                        .getFirst()
                        .state())
                .isEqualTo("draining");
        assertThat(ask(client -> client.resume(null, "web", "web.1")).services())
                .containsExactly(service);
        assertThat(ask(client -> client.removeService(null, "web")).services()).containsExactly(service);
        assertThat(ask(ControlClient::services).services()).isEmpty();
        refuses(
                client -> client.removeService(null, "web"),
                "network \"backend\" has no service \"web\": overlay-node service ls shows those there are");
    }

    @Test
    void aServiceIsWhatItsRequestSaysAndNothingElse() throws IOException {
        node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        var refusals = Map.of(
                "{}", "\"name\" is missing: a text",
                "[]", "[] is no JSON object",
                "{\"name\":\"web\",\"port\":[\"80\"]}",
                        "\"port\": allowed here are name, vips, ports, mode, strategy, prefersLocal, health, intervalMillis,"
                                + " timeoutMillis, retries",
                "{\"name\":\"web\",\"ports\":\"80\"}", "\"ports\" \"80\": allowed is a list of texts",
                "{\"name\":\"web\",\"ports\":[80]}", "\"ports\" [80]: allowed is a list of texts",
                "{\"name\":\"web\",\"mode\":1}", "\"mode\" 1: allowed is a text",
                "{\"name\":\"web\",\"retries\":1}",
                        "a health check's interval, timeout or retries without the check: add the check, tcp:PORT or udp:PORT",
                "{\"name\":\"web\",\"health\":\"tcp:1\",\"retries\":\"1\"}",
                        "\"retries\" \"1\": allowed is a whole number",
                "{\"name\":\"web\",\"health\":\"tcp:1\",\"intervalMillis\":0}",
                        "health check with interval PT0S: allowed are PT0.1S to PT1H",
                "{\"name\":\"web\",\"health\":\"tcp:1\",\"timeoutMillis\":9223372036854775807}",
                        "health check with timeout PT2562047788015H12M55.807S: allowed are PT0.01S to PT1M");
        for (var refusal : refusals.entrySet()) {
            assertThat(error(ask("{\"ask\":\"create-service\",\"service\":" + refusal.getKey() + "}\n")))
                    .isEqualTo(refusal.getValue());
        }
        assertThat(error(ask("{\"ask\":\"create-service\"}\n")))
                .isEqualTo("\"service\" is missing: {\"name\":SERVICE}");
        assertThat(ask(ControlClient::services).services()).isEmpty();

        assertThat(
                        ask(
                                "{\"ask\":\"create-service\",\"service\":{\"name\":\"db\",\"mode\":\"dnsrr\",\"health\":\"udp:53\"}}\n"))
                .contains("\"name\":\"db\"", "\"mode\":\"dnsrr\"", "\"intervalMillis\":5000");
        assertThat(ask(ControlClient::services).services().getFirst().lines())
                .contains(
                        "  dnsrr, all ports, round-robin",
                        "  health: udp:53 every 5000 ms, timeout 2000 ms, 3 retries");
    }

    private static String error(String answer) throws IOException {
        return new ObjectMapper().readTree(answer).path("error").asText();
    }

    /** A time that is missing or misread would be none: all connections would be reset at once. */
    @Test
    void aDrainWithoutAUsableTimeIsRefused() throws IOException {
        var network = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        network.service(ServiceSpec.named("web").vip("10.0.0.80"));
        network.attach(EndpointSpec.named("web.1").service("web").inMemory());
        String either = "either \"millis\", after which what is left is reset, or \"resume\":true";
        String whole = ": allowed is a whole number of milliseconds";
        var refusals = Map.of(
                "",
                either,
                ",\"resume\":false",
                either,
                ",\"millis\":1,\"resume\":true",
                either,
                ",\"milis\":5000",
                "\"milis\": allowed here are ask, network, service, backend, millis, resume",
                ",\"millis\":\"5m\"",
                "\"millis\" \"5m\"" + whole,
                ",\"millis\":0.5",
                "\"millis\" 0.5" + whole,
                ",\"millis\":99999999999999999999",
                "\"millis\" 99999999999999999999" + whole,
                ",\"millis\":-1",
                "drain of PT-0.001S: allowed are 0 s to PT24H",
                ",\"resume\":1",
                "\"resume\" 1: allowed are true and false");
        for (var refusal : refusals.entrySet()) {
            assertThat(error(ask(
                            "{\"ask\":\"drain\",\"service\":\"web\",\"backend\":\"web.1\"" + refusal.getKey() + "}\n")))
                    .as(refusal.getKey())
                    .isEqualTo(refusal.getValue());
        }
        assertThat(error(ask("{\"ask\":\"drain\",\"service\":\"web\",\"millis\":1}\n")))
                .isEqualTo("\"backend\" is missing: a text");
        assertThat(ask(client -> client.inspectService(null, "web"))
                        .services()
                        .getFirst()
                        .backends()
                        .getFirst()
                        .state())
                .isEqualTo("healthy");
    }
}
