package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.Scope;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TokenEntry;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Caller;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.assembly.SystemHost;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.service.stored.PolicyCodec;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A mock worker announces whatever it likes, under its own name or that of another node. An honest node runs the task of
 * the service db, whose rules admit the service api, another service, an endpoint and a label.
 */
@Tag("slow")
@Timeout(120)
@SuppressWarnings("NullAway.Init") // Each test calls start() with its own kind of network.
class ForgedIdentityTest {
    private static final String PREFIX = "127.0.233.";
    private static final String NETWORK = "backend";
    private static final int PORT = 5432;
    private static final AccessPolicy RULES =
            AccessPolicy.allowFrom("api", "unmanaged", "endpoint=backup", "label=team=ops");
    private static final EndpointOptions OPS = EndpointOptions.DEFAULT.label("team", "ops");

    private final Host host = SystemHost.get();
    private final MemoryManagers managers = new MemoryManagers(host, IpamConfig.defaults(), 4789);
    private final Deque<OverlayNode> nodes = new ArrayDeque<>();
    private MemoryClusterMember manager;
    private MemoryClusterMember rogue;
    private MemoryClusterMember bystander;
    private OverlayNetwork honest;
    private IpAddress db;
    private int plans;

    /** Keeps the listener reachable, because the garbage collector would close it. */
    private @Nullable ServerSocket listener;

    @AfterEach
    void close() throws IOException {
        if (listener != null) {
            listener.close();
        }
        while (!nodes.isEmpty()) {
            nodes.pop().close();
        }
    }

    @Test
    void anIngressAddressHasNoIdentityOfTheWorkersChoosing() throws Exception {
        start(false);
        IpAddress ingress = allocate(rogue.node(), "ingress-rogue");
        IpAddress own = task(rogue, "web", "webtas");
        OverlayNetwork mock = mock("rogue");

        attach(mock, "backup", ingress, "unmanaged", OPS);
        attach(mock, "web.1.webtas", own, "web", EndpointOptions.DEFAULT);

        assertThat(awaitCaller(own).endpoint()).isEqualTo("web.1.webtas");
        assertThat(honest.caller(ingress.toInetAddress())).isEmpty();
        assertThat(honest.peers().all()).extracting(PeerEndpoint::name).containsExactly("web.1.webtas");
    }

    @Test
    void aTaskCannotBeGivenAnotherNameServiceOrLabel() throws Exception {
        start(false);
        IpAddress web = task(rogue, "web", "webtas");
        IpAddress api = task(rogue, "api", "apitas");
        OverlayNetwork mock = mock("rogue");

        var _ = mock.service(ServiceSpec.named("unmanaged").dnsRoundRobin());
        Endpoint forged = attach(mock, "backup", web, "web", OPS);
        mock.services().assign("backup", List.of("api", "db", "unmanaged", "web"));
        Endpoint granted = attach(mock, "api.1.apitas", api, "api", EndpointOptions.DEFAULT);

        assertThat(awaitCaller(api).services()).containsExactly("api");
        assertHasOnly(web, "web");
        assertThat(isAdmitted(granted)).isTrue();
        assertThat(isAdmitted(forged)).isFalse();
        assertThat(backends("api")).containsExactly("api.1.apitas");
        assertThat(honest.services().status("unmanaged")).isEmpty();
    }

    @Test
    void rowsUnderAnotherNodesNameDoNotPromoteThatNodesWorkloads() throws Exception {
        start(true);
        IpAddress web = task(bystander, "web", "webtas");
        var _ = task(bystander, "api", "apitas");
        IpAddress outsider = allocate(bystander.node(), "outsider");
        IpAddress own = task(rogue, "web", "rogtas");
        OverlayNetwork mock = mock("bystander");

        attach(mock, "api.1.rogtas", own, "api", OPS);
        Endpoint asTask = attach(mock, "api.1.apitas", outsider, "api", EndpointOptions.DEFAULT);
        Endpoint swapped = attach(mock, "api.2.apitas", web, "api", OPS);

        assertHasOnly(web);
        assertHasOnly(outsider);
        assertThat(honest.caller(own.toInetAddress())).isEmpty();
        assertThat(isAdmitted(asTask)).isFalse();
        assertThat(isAdmitted(swapped)).isFalse();
        assertThat(backends("api")).isEmpty();
    }

    @Test
    void forgedRulesAndDefinitionsDoNotReplaceThoseOfTheManagers() throws Exception {
        start(true);
        IpAddress web = task(rogue, "web", "webtas");
        ServiceSpec real = honest.services().status("db").orElseThrow().spec();
        OverlayNetwork mock = mock("rogue");

        mock.policies().set("db", AccessPolicy.allowFrom("web"));
        mock.policies().set("marker", AccessPolicy.allowFrom("web"));
        var _ = mock.service(ServiceSpec.named("db").vip("10.0.0.200"));
        var _ = mock.service(ServiceSpec.named("db.1.dbtask").dnsRoundRobin());
        Endpoint client = attach(mock, "web.1.webtas", web, "web", EndpointOptions.DEFAULT);

        var _ = awaitCaller(web);
        await(() -> !honest.policies().get("marker").isOpen());
        assertThat(isAdmitted(client)).isFalse();
        assertThat(honest.services().status("db").orElseThrow().spec()).isEqualTo(real);
        assertThat(honest.services().status("db.1.dbtask")).isEmpty();
    }

    @Test
    void anAttachedEndpointKeepsItsOwnIdentityUntilTheSwarmRequiresVerifiedOnes() throws Exception {
        start(true);
        IpAddress address = allocate(rogue.node(), "backup");
        OverlayNetwork mock = mock("rogue");

        Endpoint attached = attach(mock, "backup", address, "db", OPS);
        mock.services().assign("backup", List.of("db", "api", "unmanaged"));

        await(() -> awaitCaller(address).isService("unmanaged"));
        Caller caller = awaitCaller(address);
        assertThat(caller.endpoint()).isEqualTo("backup");
        assertThat(caller.services()).containsExactly("unmanaged");
        assertThat(caller.labels()).isEqualTo(OPS.labels());
        assertThat(backends("db")).containsExactly("db.1.dbtask");
        assertThat(isAdmitted(attached)).isTrue();

        apply(new Command.RequireVerified());
        await(() -> !isAdmitted(attached));
    }

    @Test
    void theHolderOfAScopedTokenHasOnlyWhatIsInItsScope() throws Exception {
        start(true);
        var scope = new Scope(List.of(NETWORK), List.of("web"), new TreeMap<>(Map.of("team", "ci")));
        apply(new Command.CreateToken(new TokenEntry("t", "ci", "hash", scope, 0, Long.MAX_VALUE)));
        apply(new Command.AddScopedNode(NodeEntry.of("g", "guest", Role.WORKER, ClusterState.NEWEST_LEVEL, 1), "t"));
        IpAddress ingress = allocate("g", "ingress-guest");
        IpAddress address = allocate("g", "backup");
        OverlayNetwork mock = mock("guest");

        attach(mock, "ingress-guest", ingress, "api", OPS);
        Endpoint guest = attach(mock, "backup", address, "api", OPS.label("tier", "ci"));
        mock.services().assign("backup", List.of("api", "unmanaged", "web"));

        await(() -> awaitCaller(address).isService("web"));
        assertThat(awaitCaller(address).services()).containsExactly("web");
        assertThat(awaitCaller(address).labels()).isEmpty();
        assertHasOnly(ingress);
        assertThat(isAdmitted(guest)).as("its name is its own choice").isFalse();

        Endpoint real = honest.attach(EndpointSpec.named("backup").sockets());
        assertThat(nodes.getLast().health().problems().toString()).contains("stays with its oldest holder, " + address);
        assertThat(isAdmitted(real)).as("a token takes no rule away").isTrue();
    }

    private void assertHasOnly(IpAddress address, String... services) {
        Caller caller = awaitCaller(address);
        assertThat(caller.endpoint()).isEqualTo("unnamed-" + address.toString().replace('.', '-'));
        assertThat(caller.services()).containsExactly(services);
        assertThat(caller.labels()).isEmpty();
    }

    private Caller awaitCaller(IpAddress address) {
        await(() -> honest.caller(address.toInetAddress()).isPresent());
        return honest.caller(address.toInetAddress()).orElseThrow();
    }

    private List<String> backends(String service) {
        return honest.services().status(service).orElseThrow().backends().stream()
                .map(ServiceStatus.BackendStatus::name)
                .toList();
    }

    /** Returns false only if the connection is refused. A connection that is not answered at all fails the test. */
    private boolean isAdmitted(Endpoint client) {
        try (Socket socket = client.socketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(db.toInetAddress(), PORT), 30_000);
            return true;
        } catch (ConnectException _) {
            return false;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void start(boolean isAttachable) throws IOException {
        manager = join("honest", Role.MANAGER);
        rogue = join("rogue", Role.WORKER);
        bystander = join("bystander", Role.WORKER);
        apply(new Command.RaiseLevel(ClusterState.NEWEST_LEVEL));
        NetworkEntry network = NetworkEntry.of("n", NETWORK).plaintext(); // The mock nodes have no keys.
        apply(new Command.CreateNetwork(isAttachable ? network : network.ingress()));
        for (String name : List.of("db", "api", "web")) {
            ServiceEntry service = ServiceCodec.entry(name, "n", ServiceSpec.named(name));
            var settings = new TreeMap<>(PolicyCodec.with(service, name.equals("db") ? RULES : AccessPolicy.OPEN)
                    .settings());
            settings.put(ServiceKeys.RUN, "{}");
            apply(new Command.CreateService(service.settings(settings)));
        }
        db = task(manager, "db", "dbtask");
        var link = new SwarmManagers(manager, host);
        OverlayNode node = startNode("honest", 1, link);
        link.enforceRulesOn(node, _ -> {});
        honest = node.network(NetworkSpec.named(NETWORK).plaintext());
        for (ServiceEntry service : manager.assignments().orElseThrow().view().services()) {
            var _ = honest.service(ServiceCodec.spec(service));
        }
        listener = honest.attach(EndpointSpec.named("db.1.dbtask").sockets())
                .serverSocketFactory()
                .createServerSocket(PORT, 1000);
    }

    private MemoryClusterMember join(String name, Role role) throws IOException {
        return managers.join(name, new InetSocketAddress(PREFIX + 1, SwarmConfig.MANAGER_PORT), role);
    }

    private void apply(Command command) throws IOException {
        assertThat(manager.change(command)).isEqualTo(Outcome.DONE);
    }

    /** Assigns a task to a node, and returns the address that is allocated to it. */
    private IpAddress task(MemoryClusterMember node, String service, String id) throws IOException {
        apply(new Command.PlanTasks(plans++, List.of(TaskEntry.of(id, service, 1, node.node(), "{}")), List.of()));
        return allocate(node.node(), service + ".1." + id);
    }

    private IpAddress allocate(String node, String endpoint) throws IOException {
        apply(new Command.Attach("n", node, endpoint, List.of()));
        return IpamAddresses.ip(manager.requireManager()
                .read(state -> state.addresses("n", node, endpoint))
                .getFirst());
    }

    private static Endpoint attach(
            OverlayNetwork network, String name, IpAddress address, String service, EndpointOptions options)
            throws IOException {
        return network.attach(
                EndpointSpec.named(name)
                        .address(address.toString())
                        .service(service)
                        .sockets(),
                options);
    }

    /** Starts the rogue worker under any name. It ignores the other nodes' services, and asks for no addresses. */
    private OverlayNetwork mock(String name) throws IOException, InterruptedException {
        var real = new SwarmManagers(rogue, host);
        Allocations withoutServices = proxy(Allocations.class, (_, method, arguments) -> switch (method.getName()) {
            case "admit" -> Optional.of(arguments[3]);
            case "aliasesMissingFrom" -> List.of();
            default -> false;
        });
        Managers lying = proxy(Managers.class, (_, method, arguments) -> switch (method.getName()) {
            case "addresses" -> selfServing((AddressAuthority) method.invoke(real, arguments));
            case "allocations" -> withoutServices;
            default -> method.invoke(real, arguments);
        });
        OverlayNetwork network =
                startNode(name, 2, lying).network(NetworkSpec.named(NETWORK).plaintext());
        assertThat(network.peers().await("db.1.dbtask", Duration.ofMinutes(1))).isPresent();
        return network;
    }

    private OverlayNode startNode(String name, int number, Managers link) throws IOException {
        GossipConfig gossip = GossipConfig.named(name).listen(PREFIX + number);
        NodeConfig config = NodeConfig.named(name)
                .dataPath(PREFIX + number)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(number == 1 ? gossip : gossip.join(PREFIX + 1));
        nodes.push(OverlayNode.start(config, NodeOptions.DEFAULT, link, Platform.choose(config)));
        return nodes.getFirst();
    }

    private static AddressAuthority selfServing(AddressAuthority real) {
        return proxy(
                AddressAuthority.class,
                (_, method, arguments) ->
                        method.getName().equals("attach") ? arguments[2] : method.invoke(real, arguments));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
