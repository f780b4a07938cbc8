package io.dunlin.daemon.handlers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.PlainRequests;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.DrainBackend;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.daemon.api.request.ServiceRequests.RemoveService;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests creating, listing, draining and removing services through the control socket. */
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

    private interface Asking {
        ServicesReply ask(ControlClient client) throws IOException;
    }

    private ServicesReply ask(Asking question) throws IOException {
        try (var client = ControlClient.connect(path)) {
            return question.ask(client);
        }
    }

    private void refuses(Asking question, String reason) {
        assertThatThrownBy(() -> ask(question))
                .isInstanceOf(BadInput.class)
                .hasMessage("the node rejected the request: " + reason);
    }

    @Test
    void createsListsDrainsAndRemovesServices() throws IOException {
        refuses(
                client -> client.sendAndWait(PlainRequests.createService(null, web("80"), List.of())),
                "node n is not attached to any network");
        var network = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        network.attach(EndpointSpec.named("web.1").service("web").weight(2).inMemory());
        network.attach(EndpointSpec.named("db").inMemory());
        var health = new ServicesReply.Health("tcp:8080", 500, 500, 3);
        var backend = new ServicesReply.Backend("web.1", "n", List.of("10.0.0.2"), 2, "healthy", 0, null, null);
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
                new PublishedPorts(List.of()),
                null,
                null,
                Map.of(),
                List.of(),
                null);

        assertThat(ask(client -> client.sendAndWait(
                                PlainRequests.createService(null, web("80:8080", "53/udp"), List.of())))
                        .services())
                .containsExactly(service);
        assertThat(ask(client -> client.send(new ListServices())).services()).containsExactly(service);
        assertThat(ask(client -> client.send(new InspectService("backend", "WEB")))
                        .services())
                .containsExactly(service);

        refuses(
                client -> client.sendAndWait(PlainRequests.createService(null, web("80"), List.of())),
                "network \"backend\" already has a service \"web\"");
        refuses(
                client -> client.send(new InspectService("front", "web")),
                "node n is not attached to network \"front\" (attached: backend)");
        refuses(
                client -> client.send(new DrainBackend(null, "web", "db", Duration.ZERO.toMillis(), false)),
                "service \"web\" has no backend \"db\": it has [web.1]");
        refuses(
                client -> client.send(new DrainBackend(
                        null, "web", "web.1", Duration.ofDays(2).toMillis(), false)),
                "invalid drain timeout PT48H: expected 0 s to PT24H");
        assertThat(ask(client -> client.send(new DrainBackend(
                                null, "web", "web.1", Duration.ofMinutes(1).toMillis(), false)))
                        .services()
                        .getFirst()
                        .backends()
                        .getFirst()
                        .state())
                .isEqualTo("draining");
        assertThat(ask(client -> client.send(new DrainBackend(null, "web", "web.1", null, true)))
                        .services())
                .containsExactly(service);
        assertThat(ask(client -> client.send(new RemoveService(null, "web"))).services())
                .containsExactly(service);
        assertThat(ask(client -> client.send(new ListServices())).services()).isEmpty();
        refuses(
                client -> client.send(new RemoveService(null, "web")),
                "network \"backend\" has no service \"web\": list the services with overlay-node service ls");
    }

    @Test
    void aServiceIsWhatItsRequestSaysAndNothingElse() throws IOException {
        node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        var refusals = Map.of(
                "{}", "missing field \"name\": expected a string",
                "[]", "invalid value [] for \"service\": expected an object",
                "{\"name\":\"web\",\"port\":[\"80\"]}",
                        "unknown field \"port\": expected one of name, vips, ports, mode, strategy, prefersLocal, health, intervalMillis,"
                                + " timeoutMillis, retries",
                "{\"name\":\"web\",\"ports\":\"80\"}",
                        "invalid value \"80\" for \"ports\": expected an array of strings",
                "{\"name\":\"web\",\"ports\":[80]}", "invalid value [80] for \"ports\": expected an array of strings",
                "{\"name\":\"web\",\"mode\":1}", "invalid value 1 for \"mode\": expected a string",
                "{\"name\":\"web\",\"retries\":1}",
                        "a health check interval, timeout or retry count needs a health check: add tcp:PORT or udp:PORT",
                "{\"name\":\"web\",\"health\":\"tcp:1\",\"retries\":\"1\"}",
                        "invalid value \"1\" for \"retries\": expected a 32-bit integer",
                "{\"name\":\"web\",\"health\":\"tcp:1\",\"intervalMillis\":0}",
                        "invalid health check interval PT0S: expected PT0.1S to PT1H",
                "{\"name\":\"web\",\"health\":\"tcp:1\",\"timeoutMillis\":9223372036854775807}",
                        "invalid health check timeout PT2562047788015H12M55.807S: expected PT0.01S to PT1M");
        for (var refusal : refusals.entrySet()) {
            assertThat(error(ask("{\"ask\":\"create-service\",\"service\":" + refusal.getKey() + "}\n")))
                    .isEqualTo(refusal.getValue());
        }
        assertThat(error(ask("{\"ask\":\"create-service\"}\n")))
                .isEqualTo("missing field \"service\": expected an object");
        assertThat(ask(client -> client.send(new ListServices())).services()).isEmpty();

        assertThat(
                        ask(
                                "{\"ask\":\"create-service\",\"service\":{\"name\":\"db\",\"mode\":\"dnsrr\",\"health\":\"udp:53\"}}\n"))
                .contains("\"name\":\"db\"", "\"mode\":\"dnsrr\"", "\"intervalMillis\":5000");
        assertThat(ask(client -> client.send(new ListServices())).services().getFirst())
                .extracting("mode", "vips", "ports", "strategy", "health")
                .containsExactly(
                        "dnsrr",
                        List.of(),
                        List.of(),
                        "round-robin",
                        new ServicesReply.Health("udp:53", 5000, 2000, 3));
    }

    private static String error(String answer) throws IOException {
        return new ObjectMapper().readTree(answer).path("error").asText();
    }

    /** A missing or misread time would mean zero, which resets all connections at once. */
    @Test
    void aDrainWithoutAUsableTimeIsRefused() throws IOException {
        var network = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        network.service(ServiceSpec.named("web").vip("10.0.0.80"));
        network.attach(EndpointSpec.named("web.1").service("web").inMemory());
        String either =
                "specify either \"millis\", the time after which the remaining connections are reset, or \"resume\":true";
        String whole = " for \"millis\": expected a 64-bit integer";
        var refusals = Map.of(
                "",
                either,
                ",\"resume\":false",
                either,
                ",\"millis\":1,\"resume\":true",
                either,
                ",\"milis\":5000",
                "unknown field \"milis\": expected one of ask, network, service, backend, millis, resume",
                ",\"millis\":\"5m\"",
                "invalid value \"5m\"" + whole,
                ",\"millis\":0.5",
                "invalid value 0.5" + whole,
                ",\"millis\":99999999999999999999",
                "invalid value 99999999999999999999" + whole,
                ",\"millis\":-1",
                "invalid drain timeout PT-0.001S: expected 0 s to PT24H",
                ",\"resume\":1",
                "invalid value 1 for \"resume\": expected true or false");
        for (var refusal : refusals.entrySet()) {
            assertThat(error(ask(
                            "{\"ask\":\"drain\",\"service\":\"web\",\"backend\":\"web.1\"" + refusal.getKey() + "}\n")))
                    .as(refusal.getKey())
                    .isEqualTo(refusal.getValue());
        }
        assertThat(error(ask("{\"ask\":\"drain\",\"service\":\"web\",\"millis\":1}\n")))
                .isEqualTo("missing field \"backend\": expected a string");
        assertThat(ask(client -> client.send(new InspectService(null, "web")))
                        .services()
                        .getFirst()
                        .backends()
                        .getFirst()
                        .state())
                .isEqualTo("healthy");
    }
}
