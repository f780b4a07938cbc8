package io.dunlin.daemon.handlers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.NodeRequests.Reload;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayService;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests access rules and labels that come from the configuration file and from the control API, without a swarm. */
class AccessRequestsTest extends NodeUnderControl {
    private static final String BACKEND = "{name: backend, vni: 7, subnets: [10.0.0.0/24], services: [%s]}";
    private static final String WITH_MULTICAST = BACKEND.replace("vni", "multicast: true, vni");

    private List<String> reload(String services) throws IOException {
        return reloadNetworks(BACKEND.formatted(services));
    }

    private List<String> reloadNetworks(String networks) throws IOException {
        String text = "{node: n, dataPath: {address: 127.0.0.1}, networks: [" + networks + "]}";
        file = file.networks(NodeFile.parse("node.yaml", text).networks());
        try (var client = ControlClient.connect(path)) {
            return client.sendAndWait(new Reload(false)).lines();
        }
    }

    /** Sends a request whose fields are written with single quotes. */
    private String request(String operation, String fields) {
        return ask(("{'ask':'" + operation + "'," + fields + "}\n").replace('\'', '"'))
                .replace('"', '\'');
    }

    private String update(String fields) {
        return request("update-service", "'service':'db'," + fields);
    }

    private OverlayNetwork network() {
        return node.networks().getFirst();
    }

    private AccessPolicy policy() {
        return network().policies().get("db");
    }

    @Test
    void aReloadChangesTheRulesWithoutRecreatingTheService() throws IOException {
        assertThat(reload("{name: db, allowFrom: [api:5432]}")).contains("added: policy backend/db");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api:5432"));
        OverlayService service = network().services().own("db").orElseThrow();

        assertThat(reload("{name: db, allowFrom: [web], allowMode: audit}"))
                .containsExactly("changed: policy backend/db");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("web").audit());

        assertThatThrownBy(() -> reload("{name: db}")).hasMessageContainingAll("[nobody]", "--allow-all");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("web").audit());
        reload("{name: db, allowFrom: [nobody]}");
        assertThat(policy()).isEqualTo(AccessPolicy.CLOSED);

        update("'allowAll':true");
        reload("{name: db}");
        assertThat(policy()).isEqualTo(AccessPolicy.OPEN);
        assertThat(network().services().own("db")).containsSame(service);
    }

    @Test
    void anUpdateThatNeedsASwarmIsRefusedWithItsRules() throws IOException {
        reload("{name: db}");

        assertThat(update("'strategy':'client-hash','allowFrom':['api']")).contains("only a swarm can change");
        assertThat(update("'fullRollback':true,'allowFrom':['api']")).contains("cannot be combined");
        assertThat(update("'fullRollback':true")).contains("only a swarm keeps");
        assertThat(policy()).isEqualTo(AccessPolicy.OPEN);
    }

    @Test
    void theRulesOutlastAChangeOfTheServiceButNotItsRemoval() throws IOException {
        reload("{name: db, allowFrom: [api]}");
        reload("{name: db, ports: [80], allowFrom: [api]}");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api"));

        reload("");
        assertThat(policy()).isEqualTo(AccessPolicy.OPEN);
    }

    @Test
    void aReloadRestoresTheRulesOfTheFile() throws IOException {
        reload("{name: db, allowFrom: [api]}");
        update("'allowAll':true");
        assertThat(policy()).isEqualTo(AccessPolicy.OPEN);

        reload("{name: db, allowFrom: [api]}");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api"));
    }

    @Test
    void aFileWithoutRulesKeepsThoseOfACommand() throws IOException {
        reload("{name: db}");
        update("'allowFrom':['api']");

        reload("{name: db}");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api"));
    }

    @Test
    void aReloadThatRecreatesTheNetworkKeepsTheRulesOfACommandAndAppliesThoseOfTheFile() throws IOException {
        reload("{name: db}, {name: web, allowFrom: [outside]}");
        update("'allowFrom':['api']");

        assertThatThrownBy(() -> reloadNetworks(WITH_MULTICAST.formatted("{name: db}, {name: web}")))
                .hasMessageContaining("--allow-all");
        assertThat(reloadNetworks(WITH_MULTICAST.formatted("{name: db}, {name: web, allowFrom: [nobody]}")))
                .contains("changed: network backend");
        assertThat(network().policies().all())
                .isEqualTo(Map.of("db", AccessPolicy.allowFrom("api"), "web", AccessPolicy.CLOSED));
    }

    @Test
    void aRejectedReloadThatHasRecreatedTheNetworkKeepsItsRules() throws IOException {
        String front = ",{name: front, vni: 8, subnets: [10.0.1.0/24], services: [%s]}";
        reloadNetworks(BACKEND.formatted("{name: db}") + front.formatted(""));
        network().policies().set("db", AccessPolicy.allowFrom("api"));
        node.networks().getLast().policies().setManaged(Map.of("web", AccessPolicy.OPEN));

        assertThatThrownBy(() -> reloadNetworks(
                        WITH_MULTICAST.formatted("{name: db}") + front.formatted("{name: web, allowFrom: [outside]}")))
                .hasMessageContaining("belongs to the swarm");
        assertThat(node.networks())
                .filteredOn(each -> each.spec().name().equals("backend"))
                .extracting(each -> each.policies().get("db"))
                .containsExactly(AccessPolicy.allowFrom("api"));
    }

    @Test
    void theStoredRulesOfARemovedNetworkApplyToItsSuccessor() throws IOException {
        reload("{name: db, allowFrom: [api]}");
        reloadNetworks("");

        reload("{name: db}");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api"));
    }

    @Test
    void aRejectedReloadRestoresTheRulesThatItReplaced() throws IOException {
        String front = "{name: front, vni: 8, subnets: [10.0.1.0/24], services: [%s]}";
        reloadNetworks(BACKEND.formatted("{name: db}") + "," + front.formatted(""));
        network().policies().set("db", AccessPolicy.allowFrom("api"));
        node.networks().getLast().policies().setManaged(Map.of("web", AccessPolicy.OPEN));

        assertThatThrownBy(() -> reloadNetworks(BACKEND.formatted("{name: db, allowFrom: [batch]}") + ","
                        + front.formatted("{name: web, allowFrom: [outside]}")))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("belongs to the swarm");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api"));
    }

    @Test
    void onlyAChangeOfAllRulesAppliesToLostOnes() {
        List<String> none = List.of();
        for (AccessChange partial : List.of(
                new AccessChange(none, List.of("api"), none, null, false),
                new AccessChange(none, none, List.of("api"), null, false),
                AccessChange.of(none, "audit"))) {
            assertThatThrownBy(() -> partial.applyToLost("db"))
                    .hasMessageContaining("list all rules with --allow-from");
        }
        assertThat(AccessChange.of(List.of("api"), null).applyToLost("db")).isEqualTo(AccessPolicy.allowFrom("api"));
        assertThat(AccessChange.ALLOW_ALL.applyToLost("db")).isEqualTo(AccessPolicy.OPEN);
    }

    @Test
    void commandsCreateChangeAndRemoveRules() throws IOException {
        reload("");
        assertThat(request(
                        "create-service",
                        "'service':{'name':'db'},'allowFrom':['service=API:5432'],'allowMode':'audit'"))
                .contains("'access':{'allowFrom':['api:5432'],'mode':'audit','denied':0,'audited':0}");

        update("'allowFromAdd':['web','outside'],'allowFromRemove':['API:5432']");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("web", "outside").audit());
        update("'allowMode':'enforce'");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("web", "outside"));
        update("'allowFrom':['batch']");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("batch"));

        request("remove-service", "'service':'db'");
        assertThat(policy()).isEqualTo(AccessPolicy.OPEN);
    }

    @Test
    void aRemovedServiceKeepsItsRulesWhileItHasBackends() throws IOException {
        reload("{name: db, allowFrom: [api]}");
        network().attach(EndpointSpec.named("db.1").service("db").inMemory());

        assertThat(request("remove-service", "'service':'db'")).doesNotContain("'error'");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api"));
        assertThat(update("'allowAll':true")).contains("'services':[]");
        assertThat(policy()).isEqualTo(AccessPolicy.OPEN);
        assertThat(update("'allowAll':true")).contains("has no service");

        reload("{name: db, allowFrom: [api]}");
        reload("");
        assertThat(network().services().all()).isEmpty();
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api"));
    }

    @Test
    void anInvalidChangeChangesNothing() throws IOException {
        reload("{name: db, allowFrom: [api]}");

        assertThat(update("'allowFromAdd':['web'],'allowFromRemove':['api:1']")).contains("has no access rule api:1");
        assertThat(update("'allowFromAdd':['web:0']")).contains("'error'");
        assertThat(update("'allowMode':'off'")).contains("expected enforce or audit");
        assertThat(update("'allowAll':true,'allowFromAdd':['web']")).contains("cannot be combined");
        assertThat(update("'allowFrom':['web'],'publishAdd':['80']")).contains("without a host port");
        assertThat(policy()).isEqualTo(AccessPolicy.allowFrom("api"));
    }

    @Test
    void revokingTheLastCallerAdmitsNobodyUntilTheServiceIsOpened() throws IOException {
        reload("{name: db, allowFrom: [endpoint=api]}");
        Endpoint db = network()
                .attach(EndpointSpec.named("db.1")
                        .address("10.0.0.21")
                        .service("db")
                        .sockets());
        Endpoint api = network().attach(EndpointSpec.named("api").sockets());
        Endpoint namesake =
                network().attach(EndpointSpec.named("other").service("nobody").sockets());
        try (ServerSocket _ = db.serverSocketFactory().createServerSocket(5432)) {
            api.socketFactory().createSocket("10.0.0.21", 5432).close();

            assertThat(update("'allowFromRemove':['endpoint=api']")).contains("'allowFrom':['nobody']");
            assertThat(update("'allowFromRemove':['nobody']")).contains("'error'", "--allow-all");
            for (Endpoint caller : List.of(api, namesake)) {
                assertThatThrownBy(() -> caller.socketFactory().createSocket("10.0.0.21", 5432))
                        .isInstanceOf(ConnectException.class);
            }

            update("'allowAll':true");
            namesake.socketFactory().createSocket("10.0.0.21", 5432).close();
        }
        assertThat(update("'allowMode':'audit'")).contains("would have no access rules");
    }

    @Test
    void inspectCountsARefusedConnection() throws IOException {
        reload("{name: db, allowFrom: [label=team=ops]}");
        Endpoint db = network()
                .attach(EndpointSpec.named("db.1")
                        .address("10.0.0.21")
                        .service("db")
                        .sockets());
        Endpoint stranger = network().attach(EndpointSpec.named("web").sockets());
        Endpoint operator =
                network().attach(EndpointSpec.named("ops").sockets(), EndpointOptions.DEFAULT.label("team", "ops"));
        try (ServerSocket _ = db.serverSocketFactory().createServerSocket(5432)) {
            operator.socketFactory().createSocket("10.0.0.21", 5432).close();
            assertThatThrownBy(() -> stranger.socketFactory().createSocket("10.0.0.21", 5432))
                    .isInstanceOf(ConnectException.class);
        }

        assertThat(request("inspect-service", "'service':'db'")).contains("'mode':'enforce','denied':1,'audited':0");
    }

    @Test
    void anEndpointKeepsItsLabels() throws IOException {
        reload("");
        String endpoint = "'endpoint':{'name':'ops','namespace':'" + directory.resolve("absent") + "','labels':%s}";

        assertThat(request("attach-endpoint", endpoint.formatted("{'a b':'c'}")))
                .contains("'error'", "a b");
        assertThat(request("attach-endpoint", endpoint.formatted("{'team':'ops'}")))
                .contains("'labels':{'team':'ops'}");
    }

    @Test
    void aNetworkIsCreatedWithMulticast() throws IOException {
        assertThat(request("create-network", "'network':{'name':'groups','multicast':true}"))
                .contains("'multicast':true");
        assertThat(network().options().hasMulticast()).isTrue();

        reloadNetworks("{name: backend, vni: 7, subnets: [10.9.0.0/24]}");
        assertThat(reloadNetworks("{name: backend, vni: 7, subnets: [10.9.0.0/24], multicast: true}"))
                .containsExactly("changed: network backend");
        assertThat(node.networks()).hasSize(2).allMatch(each -> each.options().hasMulticast());
    }
}
