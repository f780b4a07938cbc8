package io.dunlin.swarm;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.cluster.manager.Memberships;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.swarm.assembly.SystemHost;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** A worker with a valid certificate and its own keys, which uses addresses without allocating them and checks nothing. */
final class HostileWorker implements AutoCloseable {
    private final Membership membership;
    private final SwarmGossip keys;
    private final NodeRecordSigner signer;
    private final OverlayNode node;
    private final AtomicReference<Gossip> gossip = new AtomicReference<>();

    /**
     * Joins the swarm and starts the node.
     *
     * @param seed the address of the node through which it joins gossip
     */
    HostileWorker(SwarmConfig config, String token, String manager, String seed) throws IOException {
        Host host = SystemHost.get();
        String address = config.advertisedAddress();
        var listen = new InetSocketAddress(address, SwarmConfig.MANAGER_PORT);
        var setup = new Membership.Setup(config.node().name(), config.directory(), listen, host, Duration.ofMinutes(1));
        membership = Memberships.join(
                setup,
                address,
                JoinToken.parse(token),
                List.of(new InetSocketAddress(manager, SwarmConfig.MANAGER_PORT)));
        var _ = membership.await(_ -> true, Duration.ofMinutes(1));
        keys = SwarmGossip.of(membership, host);
        GossipConfig settings =
                keys.config(address, address).seeds(List.of(new HostPort(seed, GossipConfig.DEFAULT_PORT)));
        var managers = new SwarmManagers(membership, host);
        signer = new NodeRecordSigner(managers.authenticator());
        node = OverlayNode.start(
                SwarmSettings.complete(config.node(), membership, settings),
                config.options(),
                lying(managers),
                exposingGossip(Platform.choose(config.node())));
    }

    OverlayNode node() {
        return node;
    }

    Gossip gossip() {
        return Objects.requireNonNull(gossip.get());
    }

    NodeRecordSigner signer() {
        return signer;
    }

    String id() {
        return membership.credentials().orElseThrow().subject().node();
    }

    private static Managers lying(Managers real) {
        return proxy(Managers.class, (_, method, arguments) -> switch (method.getName()) {
            case "addresses" -> selfServing((AddressAuthority) method.invoke(real, arguments));
            case "allocations" -> blindToServices();
            default -> method.invoke(real, arguments);
        });
    }

    /** Accepts every endpoint and no service, so that the worker sees no conflict itself. */
    private static Allocations blindToServices() {
        return proxy(Allocations.class, (_, method, arguments) -> switch (method.getName()) {
            case "admit" -> Optional.of(arguments[3]);
            case "aliasesMissingFrom" -> List.of();
            default -> false;
        });
    }

    private static AddressAuthority selfServing(AddressAuthority real) {
        return proxy(
                AddressAuthority.class,
                (_, method, arguments) -> method.getName().equals("attach") && !arguments[2].equals(List.of())
                        ? arguments[2]
                        : method.invoke(real, arguments));
    }

    private Platform exposingGossip(Platform real) {
        return proxy(Platform.class, (_, method, arguments) -> {
            Object result = method.invoke(real, arguments);
            if (result instanceof Gossip started) {
                gossip.set(started);
            }
            return result;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public void close() throws IOException {
        try (membership;
                keys) {
            node.close();
        }
    }
}
