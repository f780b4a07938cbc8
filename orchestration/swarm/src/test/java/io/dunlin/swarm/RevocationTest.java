package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.cluster.manager.Memberships;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.rotation.internal.KeyProtection;
import io.dunlin.ipsec.rotation.internal.KeyRingFile;
import io.dunlin.links.Link;
import io.dunlin.links.LinkException;
import io.dunlin.links.LinkListener;
import io.dunlin.links.LinkSettings;
import io.dunlin.links.Links;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removed worker goes on using every key that it had, and the managers go down right after its removal. */
@Tag("slow")
class RevocationTest {
    private static final String MANAGER = "127.0.184.1";
    private static final HostPort VICTIM = new HostPort("127.0.184.2", GossipConfig.DEFAULT_PORT);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final CountDownLatch minute = new CountDownLatch(1);
    private final Host host = new Host(Clock.systemUTC(), System::nanoTime, this::sleep, new SecureRandom());
    private String label = "";
    private int probes;

    @TempDir
    Path directory;

    private record Worker(Membership membership, OverlayNode node) {}

    /** The pause of the nodes' own threads. The test ends the one-minute pause itself, and never sleeps. */
    private void sleep(Duration time) throws InterruptedException {
        if (time.equals(MINUTE)) {
            minute.await();
        } else {
            Thread.sleep(time);
        }
    }

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        open.push(closeable);
        return closeable;
    }

    private SwarmConfig config(String name, int host) {
        String address = "127.0.184." + host;
        NodeConfig node = NodeConfig.named(name)
                .dataPath(address)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .keys(KeysConfig.DEFAULT.ringFile(directory.resolve(name + ".ring")));
        return SwarmConfig.of(node, directory.resolve(name)).listen(address);
    }

    @Test
    void noKeyOfARemovedNodeWorksAfterAMinuteAndAnOfflineNodeStillReturns() throws Exception {
        SwarmNode manager = keep(SwarmNode.init(config("manager", 1)));
        String token = manager.joinToken(SwarmRole.WORKER);
        Worker victim = join(config("victim", 2), token);
        Worker thief = join(config("thief", 3), token);
        SwarmNode offline = keep(SwarmNode.join(config("offline", 4), token, MANAGER));
        awaitSigned(victim.node(), thief.node());
        awaitSigned(victim.node(), offline.overlay());
        offline.close();

        label = thief.membership().assignments().orElseThrow().view().swarm();
        byte[] managersKey =
                thief.membership().assignments().orElseThrow().gossipKeys().getFirst();
        byte[] ringKey = ringKey("thief");
        byte[] mixedKey = new byte[ringKey.length];
        var hkdf = new HKDFBytesGenerator(new SHA256Digest());
        hkdf.init(new HKDFParameters(ringKey, managersKey, null));
        hkdf.generateBytes(mixedKey, 0, mixedKey.length);
        assertThat(canGossip(managersKey)).isTrue();
        assertThat(canGossip(mixedKey)).isTrue();
        Link link = dial(managersKey);

        thief.membership().close(); // It never hears of its removal.
        manager.swarm().remove(thief.membership().node(), true);
        await(() -> !victim.node().keyProtection().containsKey("thief"));
        manager.close();
        minute.countDown();

        await(() -> !link.isOpen());
        for (byte[] key : List.of(managersKey, mixedKey, ringKey)) {
            assertThat(canGossip(key)).isFalse();
            assertThatThrownBy(() -> dial(key)).hasCauseInstanceOf(LinkException.class);
        }
        assertThat(victim.node().keyProtection()).doesNotContainKey("thief");

        keep(SwarmNode.resume(config("manager", 1)).orElseThrow());
        awaitSigned(
                victim.node(),
                keep(SwarmNode.resume(config("offline", 4)).orElseThrow()).overlay());
    }

    private byte[] ringKey(String node) throws Exception {
        try (var ring =
                new KeyRingFile(directory.resolve(node + ".ring")).read().orElseThrow()) {
            return ring.derived("gossip").getFirst();
        }
    }

    private boolean canGossip(byte[] key) throws Exception {
        GossipConfig config = GossipConfig.named("probe-" + probes++)
                .label(label)
                .listen("127.0.184.9:0")
                .encrypted(keep(KeyRing.of(key)));
        try (Gossip gossip = Gossip.start(config)) {
            boolean hasJoined = gossip.join(List.of(VICTIM)).get().answered() > 0;
            gossip.leave(Duration.ofSeconds(1)).exceptionally(_ -> null).get();
            return hasJoined;
        }
    }

    private Link dial(byte[] key) throws Exception {
        var silent = (LinkListener) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LinkListener.class},
                (proxy, method, arguments) ->
                        method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : null);
        var identity = new Links.Identity("probe-" + probes++, label, keep(KeyRing.of(key)));
        return keep(Links.start(identity, LinkSettings.NONE, silent, System::nanoTime, host.random(), 1 << 28))
                .dial(List.of(VICTIM), "victim", Duration.ofSeconds(10))
                .get();
    }

    private static void awaitSigned(OverlayNode one, OverlayNode other) {
        await(() -> one.keyProtection().get(other.name()) == KeyProtection.SIGNED
                && other.keyProtection().get(one.name()) == KeyProtection.SIGNED);
    }

    /** Assembles a worker by hand, so that it uses this test's clock. */
    private Worker join(SwarmConfig config, String token) throws IOException {
        String address = config.advertisedAddress();
        var listen = new InetSocketAddress(address, SwarmConfig.MANAGER_PORT);
        Membership membership = keep(Memberships.join(
                new Membership.Setup(config.node().name(), config.directory(), listen, host, MINUTE),
                address,
                JoinToken.parse(token),
                List.of(new InetSocketAddress(MANAGER, SwarmConfig.MANAGER_PORT))));
        var _ = membership.await(_ -> true, MINUTE);
        GossipConfig gossip = keep(SwarmGossip.of(membership, host)).config(address, address);
        NodeConfig node = SwarmSettings.complete(config.node(), membership, gossip);
        return new Worker(membership, keep(new SwarmManagers(membership, host).startNode(node, config.options())));
    }
}
