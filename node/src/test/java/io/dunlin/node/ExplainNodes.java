package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.diagnosis.explain.NodeView;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.state.queries.PeerQueries;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A cluster in memory, whose gossip and data path can be cut separately. The nodes a and b are attached to the encrypted
 * network "backend", with the endpoint "client" on a and "db.1" on b. Published ports use the loopback interface.
 */
public final class ExplainNodes implements AutoCloseable {
    public static final int VNI = 4096;

    private static final NetworkSpec BACKEND = NetworkSpec.named("backend")
            .vni(VNI)
            .subnet("10.0.0.0/24")
            .subnet("fd00::/64")
            .encrypted();

    public final OverlayNode a;
    public final OverlayNode b;
    public final OverlayNetwork onA;
    public final OverlayNetwork onB;
    public final Endpoint client;
    public final Endpoint db;

    private final String prefix;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Platform platform = splitPlatform();
    private volatile boolean passesGossip = true;
    private volatile boolean passesData = true;

    /** Starts the nodes in 127.0.{@code subnet}.0/24. */
    public ExplainNodes(int subnet) throws IOException {
        prefix = "127.0." + subnet + ".";
        a = start("a", 1, 0);
        b = start("b", 2, 0);
        onA = a.network(BACKEND);
        await(() -> b.pools().networks().size() == 1);
        onB = b.network(BACKEND);
        client = onA.attach(EndpointSpec.named("client").address("10.0.0.2").sockets());
        db = onB.attach(
                EndpointSpec.named("db.1").address("10.0.0.3").service("db").sockets());
        await(() -> a.keyProtection().containsKey("b") && b.keyProtection().containsKey("a"));
        settle();
    }

    private Platform splitPlatform() {
        var data = new MemoryPlatform((from, to) -> passesData || from.equals(to));
        var rest = new MemoryPlatform((from, to) -> passesGossip || from.equals(to));
        return (Platform) Proxy.newProxyInstance(
                Platform.class.getClassLoader(), new Class<?>[] {Platform.class}, (_, method, arguments) -> {
                    try {
                        return method.invoke(method.getName().equals("openSockets") ? data : rest, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
    }

    public String address(int number) {
        return prefix + number;
    }

    /** Starts a node that joins a. The cluster's gossip key is number 0. */
    public OverlayNode start(String name, int number, int key) throws IOException {
        var secret = "k".repeat(32).getBytes(UTF_8);
        secret[0] = (byte) key;
        GossipConfig gossip = GossipConfig.named(name)
                .listen(address(number))
                .profile(Profile.local())
                .encrypted(KeyRing.of(secret));
        NodeConfig config = NodeConfig.named(name)
                .dataPath(address(number))
                .names(NamesConfig.DEFAULT.upstream(UpstreamConfig.of(List.of())))
                .gossip(number == 1 ? gossip : gossip.join(address(1)));
        return own(OverlayNode.start(config, platform, System::nanoTime));
    }

    /** Closes a resource before the nodes. */
    public <T extends AutoCloseable> T own(T resource) {
        open.push(resource);
        return resource;
    }

    /** Creates a service on a, and waits until b knows it. */
    public void service(ServiceSpec spec) throws IOException {
        onA.service(spec);
        await(() -> onB.services().status(spec.name()).isPresent());
        settle();
    }

    /** Sets the rules of the service "db", and waits until both nodes have them. */
    public void allow(AccessPolicy policy) {
        onB.policies().set("db", policy);
        await(() -> onA.policies().get("db").equals(policy));
    }

    public ServerSocket listen(Endpoint endpoint, int port) throws IOException {
        return own(endpoint.serverSocketFactory().createServerSocket(port));
    }

    /** Waits until a and b agree on each other's endpoints and on the states of the backends. */
    public void settle() {
        await(() -> onA.peers().count() == onB.endpoints().size()
                && onB.peers().count() == onA.endpoints().size()
                && backends(onA).equals(backends(onB)));
    }

    private static List<String> backends(OverlayNetwork network) {
        return network.services().all().stream()
                .flatMap(service -> service.backends().stream()
                        .map(backend -> backend.name()
                                + backend.state()
                                + network.services()
                                        .readiness(service.spec().name())
                                        .apply(backend)))
                .toList();
    }

    public void blockData() {
        passesData = false;
    }

    public void blockEverything() {
        passesData = false;
        passesGossip = false;
    }

    public static NodeView view(OverlayNode node) {
        return node.parts().explainer;
    }

    /** Takes a node's lock on another thread, and returns the action that releases it. */
    public static Runnable holdLock(OverlayNode node) {
        var held = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        Thread.ofPlatform().daemon().start(() -> {
            synchronized (node.parts().lock) {
                held.complete(true);
                var _ = released.join();
            }
        });
        var _ = held.join();
        return () -> released.complete(true);
    }

    /** Replaces a node's answers to queries. */
    public static void answerWith(OverlayNode node, PeerQueries.Handler handler) {
        node.parts().explainer.queries().handle(PeerQueries.Topic.EXPLAIN, handler);
    }

    @Override
    public void close() throws IOException {
        passesData = true;
        passesGossip = true;
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception e) {
                throw new IOException(e);
            }
        }
    }
}
