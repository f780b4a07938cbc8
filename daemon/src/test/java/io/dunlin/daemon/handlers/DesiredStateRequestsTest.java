package io.dunlin.daemon.handlers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.PlainRequests;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EgressRules;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.api.request.EndpointRequests.AttachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.DetachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.ListEndpoints;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.daemon.api.request.NetworkRequests.ListNetworks;
import io.dunlin.daemon.api.request.NetworkRequests.RemoveNetwork;
import io.dunlin.daemon.api.request.NodeRequests.Reload;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.daemon.api.request.ServiceRequests.RemoveService;
import io.dunlin.daemon.api.spec.EgressJson;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests changes to a node's desired state, made by reloading its configuration and by commands. */
class DesiredStateRequestsTest extends NodeUnderControl {
    private static final NetworkSpec BACKEND =
            NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24");

    private interface Question<T> {
        T ask(ControlClient client) throws IOException;
    }

    private <T> T ask(Question<T> question) throws IOException {
        try (var client = ControlClient.connect(path)) {
            return question.ask(client);
        }
    }

    private void refuses(Question<?> question, String reason) {
        assertThatThrownBy(() -> ask(question))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("the node rejected the request: " + reason);
    }

    private ReloadReply reload(NetworkSpec network, List<EndpointSpec> endpoints, ServiceSpec... services)
            throws IOException {
        file = file.networks(List.of(new DesiredNetwork(
                Origin.file("node.yaml:3: "),
                network,
                NetworkOptions.DEFAULT,
                false,
                endpoints.stream()
                        .map(each -> new DesiredNetwork.Endpoint(Origin.file("node.yaml:4: "), each))
                        .toList(),
                List.of(),
                List.of(services).stream()
                        .map(each -> new DesiredNetwork.Service(Origin.file("node.yaml:5: "), each))
                        .toList(),
                List.of())));
        return ask(client -> client.sendAndWait(new Reload(false)));
    }

    private static EndpointSpec inMemory(String name) {
        return EndpointSpec.named(name).device(name).inMemory();
    }

    private List<Endpoint> attached() {
        return node.networks().getFirst().endpoints();
    }

    @Test
    void aReloadLeavesAnUnchangedEndpointAsItIs() throws IOException {
        ReloadReply first = reload(BACKEND, List.of(inMemory("a"), inMemory("b")), ServiceSpec.named("web"));
        assertThat(first.lines())
                .containsExactly(
                        "added: network backend",
                        "added: endpoint backend/a",
                        "added: endpoint backend/b",
                        "added: service backend/web");
        Endpoint unchanged = attached().stream()
                .filter(each -> each.spec().name().equals("a"))
                .findFirst()
                .orElseThrow();

        ReloadReply second =
                reload(BACKEND, List.of(inMemory("a"), inMemory("b").weight(2), inMemory("c")));
        assertThat(second.lines())
                .containsExactly(
                        "removed: service backend/web", "added: endpoint backend/c", "changed: endpoint backend/b");
        assertThat(attached()).hasSize(3).contains(unchanged);
        assertThat(node.networks().getFirst().services().all()).isEmpty();

        assertThat(reload(BACKEND, List.of(inMemory("a"))).lines())
                .containsExactly("removed: endpoint backend/b", "removed: endpoint backend/c");
        assertThat(attached()).containsExactly(unchanged);
        assertThat(reload(BACKEND, List.of(inMemory("a"))).lines())
                .containsExactly("no changes to networks, endpoints or services");
    }

    @Test
    void anAbsentWorkloadsAddressIsNotGivenToAnother() throws IOException {
        EndpointSpec late = EndpointSpec.named("late").address("10.0.0.2").namespace("/run/netns/dunlin-none");
        reload(BACKEND, List.of(late, inMemory("a")), ServiceSpec.named("web"));
        var services = node.networks().getFirst().services().all();
        assertThat(services.getFirst().spec().vips()).hasSize(1).doesNotContain(IpAddress.parse("10.0.0.2"));
        assertThat(attached().getFirst().spec().addresses()).hasSize(1).doesNotContain(IpAddress.parse("10.0.0.2"));

        reload(BACKEND, List.of(inMemory("a"), inMemory("b").address("10.0.0.2")));
        assertThat(attached()).hasSize(2);
    }

    @Test
    void aDryRunReportsTheChangesWithoutApplyingThem() throws IOException {
        reload(BACKEND, List.of(inMemory("a")));
        file = file.networks(List.of());
        assertThat(ask(client -> client.sendAndWait(new Reload(true))).lines())
                .containsExactly("removed: network backend", "removed: endpoint backend/a");
        assertThat(attached()).hasSize(1);
    }

    @Test
    void aRejectedNetworkChangesNothing() throws IOException {
        reload(BACKEND, List.of(inMemory("a")));
        refuses(
                client -> reload(BACKEND.mtu(9000), List.of(inMemory("a"))),
                "node.yaml:3: inner MTU 9000 does not fit");
        assertThat(attached()).hasSize(1);
        assertThat(reload(BACKEND, List.of(inMemory("a"))).lines())
                .containsExactly("no changes to networks, endpoints or services");
    }

    @Test
    void commandsCreateAndRemoveNetworks() throws IOException {
        assertThat(ask(client -> client.sendAndWait(new CreateNetwork(PlainRequests.networkJson(BACKEND.internal()))))
                        .networks())
                .containsExactly(new NetworksReply.Network(
                        "backend",
                        7,
                        List.of("10.0.0.0/24"),
                        1450,
                        false,
                        true,
                        false,
                        0,
                        "command",
                        false,
                        null,
                        null));
        refuses(
                client -> client.sendAndWait(new CreateNetwork(PlainRequests.networkJson(BACKEND))),
                "network \"backend\" is already defined (created by a command): use a unique name");
        refuses(
                client -> client.send(new RemoveNetwork("front", false)),
                "node \"n\" is not attached to network \"front\": its networks are [backend]");
        NetworksReply removed = ask(client -> client.send(new RemoveNetwork("backend", false)));
        assertThat(removed.networks()).hasSize(1);
        assertThat(removed.finalTraffic()).isEqualTo(Traffic.NONE);
        assertThat(ask(client -> client.send(new ListNetworks(null))).networks())
                .isEmpty();
        assertThat(node.networks()).isEmpty();
    }

    @Test
    void anEndpointWaitsForItsWorkload() throws IOException {
        refuses(
                client ->
                        client.sendAndWait(new AttachEndpoint(null, EndpointJson.of(EndpointSpec.named("db"), false))),
                "the node is not attached to any network: create one with overlay-node network create");
        ask(client -> client.sendAndWait(new CreateNetwork(PlainRequests.networkJson(BACKEND))));
        String namespace = directory.resolve("db").toString();
        EndpointSpec db = EndpointSpec.named("db")
                .address("10.0.0.9")
                .namespace(namespace)
                .service("web");
        String reason = "namespace " + namespace + " does not exist: ip netns add db creates it";
        var waiting = new EndpointsReply.Endpoint(
                "backend",
                "db",
                List.of("10.0.0.9"),
                "dunlin0",
                namespace,
                null,
                "web",
                "command",
                reason,
                null,
                Map.of(),
                null,
                0,
                0);
        assertThat(ask(client -> client.sendAndWait(new AttachEndpoint(null, EndpointJson.of(db, false))))
                        .endpoints())
                .containsExactly(waiting);
        assertThat(ask(client -> client.send(new ListEndpoints("backend"))).endpoints())
                .containsExactly(waiting);
        assertThat(ask(client -> client.send(new ListEndpoints("front"))).endpoints())
                .isEmpty();
        refuses(
                client -> client.send(new RemoveNetwork("backend", false)),
                "network \"backend\" still has endpoints on this node: db (detach them with overlay-node endpoint detach)");
        assertThat(ask(client -> client.send(new DetachEndpoint(null, "DB"))).endpoints())
                .containsExactly(waiting);
        assertThat(ask(client -> client.send(new ListEndpoints(null))).endpoints())
                .isEmpty();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs network namespaces")
    void anAttachThatHasNoEffectFailsAndLeavesNothingBehind() throws IOException {
        ask(client -> client.sendAndWait(new CreateNetwork(
                PlainRequests.networkJson(NetworkSpec.named("tiny").vni(7).subnet("10.9.0.0/30")))));
        node.networks().getFirst().attach(EndpointSpec.named("a").inMemory());
        EndpointSpec b = EndpointSpec.named("b");
        Map<EndpointSpec, String> reasons = Map.of(
                b,
                "exhausted",
                b.pid(Integer.MAX_VALUE),
                "does not exist",
                b.namespace(Files.createFile(directory.resolve("file")).toString()),
                "is not a network namespace");

        for (var each : reasons.entrySet()) {
            var attach = new AttachEndpoint(null, EndpointJson.of(each.getKey(), false));
            assertThatThrownBy(() -> ask(client -> client.sendAndWait(attach)))
                    .hasMessageContainingAll("cannot attach endpoint \"b\"", each.getValue());
            assertThat(ask(client -> client.send(new ListEndpoints(null))).endpoints())
                    .isEmpty();
        }
    }

    @Test
    void theListsShowRulesAndRates() throws IOException {
        var rules = new EgressJson(List.of("192.0.2.0/24"), List.of("192.0.2.128/25"), List.of("53"));
        var listed = new EgressRules(List.of("192.0.2.0/24"), List.of("192.0.2.128/25"), List.of("53"));
        ask(client -> client.sendAndWait(
                new CreateNetwork(PlainRequests.networkJson(BACKEND).egress(rules))));
        EndpointSpec db =
                EndpointSpec.named("db").namespace(directory.resolve("db").toString());
        ask(client -> client.sendAndWait(
                new AttachEndpoint(null, EndpointJson.of(db, false).limits(rules, "20Mbit", null))));

        assertThat(ask(client -> client.send(new ListNetworks(null))).networks())
                .map(NetworksReply.Network::egress)
                .containsExactly(listed);
        var endpoint =
                ask(client -> client.send(new ListEndpoints(null))).endpoints().getFirst();
        assertThat(endpoint.egress()).isEqualTo(listed);
        assertThat(endpoint.sendBitsPerSecond()).isEqualTo(20_000_000);
        assertThat(endpoint.receiveBitsPerSecond()).isZero();
        assertThat(ask(client -> client.send(new DetachEndpoint(null, "db"))).finalTraffic())
                .as("of an endpoint without a workload")
                .isEqualTo(Traffic.NONE);
    }

    @Test
    void anInvalidEndpointIsRejectedAndNotRetried() throws IOException {
        ask(client -> client.sendAndWait(new CreateNetwork(
                PlainRequests.networkJson(NetworkSpec.named("backend").vni(7)))));
        refuses(
                client -> client.sendAndWait(new AttachEndpoint(
                        null, EndpointJson.of(EndpointSpec.named("db").address("203.0.113.9"), false))),
                "endpoint \"db\": address 203.0.113.9");
        assertThat(ask(client -> client.send(new ListEndpoints(null))).endpoints())
                .isEmpty();
    }

    @Test
    void aServiceOfACommandOutlivesAReloadThatChangesItsNetwork() throws IOException {
        reload(BACKEND, List.of());
        ask(client -> client.sendAndWait(PlainRequests.createService(null, ServiceSpec.named("web"), List.of())));
        assertThat(reload(BACKEND.internal(), List.of()).lines())
                .containsExactly("changed: network backend", "changed: service backend/web");
        assertThat(ask(client -> client.send(new ListServices())).services()).hasSize(1);
        ask(client -> client.send(new RemoveService(null, "web")));
        assertThat(ask(client -> client.send(new ListServices())).services()).isEmpty();
        assertThat(reload(BACKEND.internal(), List.of()).lines())
                .containsExactly("no changes to networks, endpoints or services");
    }
}
