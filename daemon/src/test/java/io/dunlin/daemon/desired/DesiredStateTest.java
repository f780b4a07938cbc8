package io.dunlin.daemon.desired;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.OfferedService;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.node.reconcile.StateDiff;
import io.dunlin.node.reconcile.StateDiff.Kind;
import io.dunlin.node.reconcile.StateDiff.ResourceId;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the desired state that the configuration file and commands define, and the diff between two such states. */
class DesiredStateTest {
    private static final String TWO_NETWORKS = """
            networks:
              - name: backend
                subnets: [10.1.0.0/24]
                endpoints:
                  - {name: web.1, addresses: [10.1.0.2], device: a}
                  - {name: web.2, device: b}
                plaintext: true
                remotes: [{name: kernel, addresses: [10.1.0.9], vtep: 192.168.39.4}]
                services: [{name: web}]
              - {name: front, vni: 7}
            """;

    private static final ResourceId BACKEND = new ResourceId(Kind.NETWORK, "backend", "backend");
    private static final ResourceId FRONT = new ResourceId(Kind.NETWORK, "front", "front");

    private static final PlanRules RULES = new PlanRules(file(TWO_NETWORKS));

    private static NodePlan file(String networks) {
        return NodeFile.parse("node.yaml", "node: host1\ndataPath: {address: 192.168.39.1}\n" + networks);
    }

    private static ResourceId endpoint(String name) {
        return new ResourceId(Kind.ENDPOINT, "backend", name);
    }

    private static StateDiff reloaded(DesiredState before, String networks) {
        return StateDiff.between(
                before.networks(), RULES.reload(before, file(networks)).networks());
    }

    private final DesiredState wanted = RULES.initialState();

    @Test
    void anEquivalentFileChangesNothing() {
        String sameInOtherWords =
                "# a comment\n" + TWO_NETWORKS.replace("{name: web.1, addresses: [10.1.0.2], device: a}", """
                        name: web.1
                                device: a
                                addresses: ["10.1.0.2"]""");
        assertThat(reloaded(wanted, sameInOtherWords).isEmpty()).isTrue();
    }

    @Test
    void onlyChangedItemsAreTouched() {
        StateDiff difference = reloaded(
                wanted,
                TWO_NETWORKS
                        .replace("web.2, device: b", "web.3, device: b")
                        .replace("vtep: 192.168.39.4", "vtep: 192.168.39.5")
                        .replace("services: [{name: web}]", "services: [{name: web}, {name: api}]"));
        assertThat(difference.removed()).containsExactly(endpoint("web.2"));
        assertThat(difference.added())
                .containsExactly(endpoint("web.3"), new ResourceId(Kind.SERVICE, "backend", "api"));
        assertThat(difference.changed()).containsExactly(new ResourceId(Kind.REMOTE, "backend", "kernel"));
    }

    @Test
    void aChangedNetworkIsRecreatedWithItsContents() {
        StateDiff difference = reloaded(wanted, TWO_NETWORKS.replace("10.1.0.0/24", "10.1.0.0/25"));
        assertThat(difference.changed())
                .containsExactly(
                        BACKEND,
                        new ResourceId(Kind.REMOTE, "backend", "kernel"),
                        endpoint("web.1"),
                        endpoint("web.2"),
                        new ResourceId(Kind.SERVICE, "backend", "web"));
        assertThat(difference.removed()).isEmpty();
        assertThat(difference.added()).isEmpty();
    }

    @Test
    void itemsCreatedByCommandsSurviveAReload() {
        DesiredState withCommands = wanted.create(NetworkSpec.named("lab"))
                .attach("lab", EndpointSpec.named("probe").device("c"))
                .attach("backend", EndpointSpec.named("db").device("d"))
                .offer("backend", ServiceSpec.named("api"), List.of(PublishedPort.tcp(8080, 80)));
        assertThat(reloaded(withCommands, TWO_NETWORKS).isEmpty()).isTrue();

        StateDiff difference = reloaded(withCommands, "networks: []");
        assertThat(difference.removed())
                .containsExactly(
                        new ResourceId(Kind.REMOTE, "backend", "kernel"),
                        endpoint("web.1"),
                        endpoint("web.2"),
                        new ResourceId(Kind.SERVICE, "backend", "web"),
                        FRONT);
        assertThat(difference.added()).isEmpty();
        assertThat(difference.changed()).isEmpty();
    }

    @Test
    void theFileTakesOverAnItemThatItAlsoDefines() {
        EndpointSpec db = EndpointSpec.named("db").device("d");
        DesiredState withCommand = wanted.attach("backend", db);
        String inFile = TWO_NETWORKS.replace("endpoints:\n", "endpoints:\n      - {name: db, device: d}\n");
        assertThat(reloaded(withCommand, inFile).isEmpty()).isTrue();
        assertThat(reloaded(RULES.reload(withCommand, file(inFile)), TWO_NETWORKS)
                        .removed())
                .containsExactly(endpoint("db"));
    }

    @Test
    void aReloadRestoresAnItemRemovedByACommand() {
        DesiredState without = wanted.detach("backend", "WEB.1").withdraw("backend", "web");
        assertThat(reloaded(without, TWO_NETWORKS).added())
                .containsExactly(endpoint("web.1"), new ResourceId(Kind.SERVICE, "backend", "web"));
    }

    @Test
    void otherPortsLeaveTheServiceAsItIs() {
        String published = TWO_NETWORKS.replace("{name: web}", "{name: web, publish: [\"8088:80\"]}");
        var port = new ResourceId(Kind.PORT, "backend", "8088/tcp");
        assertThat(reloaded(wanted, published).added()).containsExactly(port);
        DesiredState before = RULES.reload(wanted, file(published));
        assertThat(reloaded(before, published.replace("8088:80", "8088:81")).changed())
                .containsExactly(port);
        assertThat(StateDiff.between(
                                before.networks(),
                                before.withdraw("backend", "web").networks())
                        .removed())
                .containsExactly(new ResourceId(Kind.SERVICE, "backend", "web"), port);
        refuses(
                () -> before.offer("front", ServiceSpec.named("api"), List.of(PublishedPort.tcp(8088, 80))),
                "port 8088/tcp of service \"api\" is already in use by service \"web\": choose another port");
        refuses(
                () -> before.offer("front", ServiceSpec.named("api"), PublishedPort.parse("80")),
                "service \"api\" publishes 80/tcp without a host port: specify one, as in 8080:80"
                        + " (only swarm managers assign host ports)");
    }

    private static Map<String, List<OfferedService>> swarm(String service, PublishedPort... ports) {
        return Map.of("ops", List.of(new OfferedService(ServiceSpec.named(service), List.of(ports), List.of())));
    }

    @Test
    void aNodeJoinsTheNetworksOfPublishedSwarmServices() {
        var ops = new ResourceId(Kind.NETWORK, "ops", "ops");
        var port = new ResourceId(Kind.PORT, "ops", "8080/tcp of api");
        assertThat(wanted.withSwarmServices(swarm("api")).network("ops")).isEmpty();
        DesiredState published = wanted.withSwarmServices(swarm("api", PublishedPort.tcp(8080, 80)));
        assertThat(StateDiff.between(wanted.networks(), published.networks()).added())
                .containsExactly(ops, new ResourceId(Kind.SERVICE, "ops", "api"), port);
        assertThat(reloaded(published, TWO_NETWORKS).isEmpty()).isTrue();
        assertThat(published.withSwarmServices(swarm("api")).network("ops")).isEmpty();
        assertThat(published.withoutSwarm().network("ops")).isEmpty();
        DesiredState staying = published.retaining("ops").withSwarmServices(swarm("api"));
        assertThat(staying.published("ops", "api")).isEmpty();
        assertThat(staying.offers("ops", "api")).isTrue();

        DesiredState used = published.attach("ops", EndpointSpec.named("probe").device("c"));
        DesiredState unpublished = used.withSwarmServices(swarm("api"));
        assertThat(unpublished.network("ops")).as("for its endpoint").isPresent();
        assertThat(unpublished.detach("ops", "probe").release("ops").network("ops"))
                .isEmpty();
        DesiredState left = used.detach("ops", "probe").release("ops");
        assertThat(left.network("ops")).as("for its port").isPresent();
        assertThat(left.withSwarmServices(Map.of()).network("ops")).isEmpty();
    }

    @Test
    void aSwarmPortOverridesAConfiguredPort() {
        DesiredState before =
                RULES.reload(wanted, file(TWO_NETWORKS.replace("{name: web}", "{name: web, publish: [\"8080:80\"]}")));
        DesiredState after = before.withSwarmServices(swarm("api", PublishedPort.tcp(8080, 80)));
        assertThat(after.published("backend", "web")).isEmpty();
        assertThat(after.published("ops", "api")).containsExactly(PublishedPort.tcp(8080, 80));
    }

    @Test
    void commandsAreCheckedAsTheFileIs() {
        refuses(
                () -> wanted.attach("backend", EndpointSpec.named("Web.1").device("c")),
                "endpoint \"Web.1\" is already defined in network \"backend\" (\"web.1\", node.yaml:7: networks[0].endpoints[0])"
                        + ": use a unique name (names are case-insensitive)");
        refuses(
                () -> wanted.attach("backend", EndpointSpec.named("db").device("a")),
                "device a in the node's own namespace is already used by endpoint \"web.1\": set a different \"device\" for one of them");
        refuses(
                () -> wanted.attach("back", EndpointSpec.named("db")),
                "node \"host1\" is not attached to network \"back\": its networks are [backend, front]; run \"overlay-node network create back\" on this node to join or create it");
        refuses(
                () -> wanted.create(NetworkSpec.named("lab").vni(7)),
                "VNI 7 of network \"lab\" is already used by network \"front\": use a unique VNI");
        refuses(
                () -> wanted.remove("backend"),
                "network \"backend\" still has endpoints on this node: web.1, web.2 (detach them with overlay-node endpoint detach)");
        refuses(
                () -> wanted.detach("front", "web.1"),
                "network \"front\" has no endpoint \"web.1\" on this node: it has []");
        assertThat(wanted.remove("front").network("front")).isEmpty();
    }

    @Test
    void aFileThatConflictsWithCommandsIsRejected() {
        DesiredState withCommand =
                wanted.attach("backend", EndpointSpec.named("db").device("d").address("10.1.0.200"));
        refusesFile(
                () -> RULES.reload(withCommand, file(TWO_NETWORKS.replace("10.1.0.0/24", "10.1.0.0/25"))),
                "created by a command: address 10.1.0.200 is outside the subnets [10.1.0.0/25] of network \"backend\""
                        + " (to remove a resource that a command created, run overlay-node endpoint detach, network rm or service rm)");
    }

    @Test
    void anotherNodesFileIsRefused() {
        var other = NodeFile.parse("node.yaml", "node: host2\ndataPath: {address: 192.168.39.1}\n");
        refusesFile(
                () -> RULES.reload(wanted, other),
                "node.yaml:1: node \"host2\" differs from the running node \"host1\": restore the old name, or"
                        + " restart the node");
    }

    @Test
    void settingsThatNeedARestartAreNamedByKey() {
        var file = NodeFile.parse("node.yaml", """
                dataPath: {mtu: 1400, address: 192.168.39.1}
                node: host1
                gossip: {join: [192.168.39.2, 192.168.39.3]}
                """);
        assertThat(RULES.needsRestart(file)).isEqualTo(List.of("dataPath.mtu", "gossip.join"));
        assertThat(new PlanRules(file).needsRestart(file)).isEmpty();
    }

    private static void refuses(Runnable step, String message) {
        assertThatThrownBy(step::run).isInstanceOf(RejectedStateException.class).hasMessage(message);
    }

    private static void refusesFile(Runnable step, String message) {
        assertThatThrownBy(step::run).isInstanceOf(BadInput.class).hasMessage(message);
    }
}
