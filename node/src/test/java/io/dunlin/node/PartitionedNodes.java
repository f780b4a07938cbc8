package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Nodes in memory with fast gossip, named n1, n2 and so on, each of which can be cut off from all others. */
final class PartitionedNodes implements Closeable {
    final Set<InetAddress> cutOff = ConcurrentHashMap.newKeySet();
    final List<OverlayNode> nodes = new ArrayList<>();

    /** The member that new nodes contact in addition to the first. */
    String seed = "192.0.2.1";

    private final MemoryPlatform platform =
            new MemoryPlatform((from, to) -> from.equals(to) || !cutOff.contains(from) && !cutOff.contains(to));

    /** Runs while an endpoint is being attached, after its addresses have been chosen. */
    volatile Runnable duringAttach = () -> {};

    private Platform observed() {
        InvocationHandler handler = (_, method, arguments) -> {
            if (method.getName().equals("configurationOf")) {
                duringAttach.run();
            }
            try {
                return method.invoke(platform, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Platform) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Platform.class}, handler);
    }

    OverlayNode start(boolean isCutOff, NodeOptions options) throws IOException {
        String name = "n" + (nodes.size() + 1);
        String host = "192.0.2." + (nodes.size() + 1);
        if (isCutOff) {
            cutOff.add(IpAddress.parse(host).toInetAddress());
        }
        Duration brief = Duration.ofMillis(300);
        var profile = new Profile(
                brief,
                brief.dividedBy(2),
                3,
                6,
                1,
                8,
                Duration.ofMillis(20),
                3,
                Duration.ofSeconds(30),
                brief,
                brief,
                4);
        GossipConfig gossip = GossipConfig.named(name)
                .listen(host)
                .profile(profile)
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
        NodeConfig config = NodeConfig.named(name)
                .dataPath(host)
                .workers(1)
                .pools(PoolsConfig.DEFAULT.patience(brief))
                .gossip(nodes.isEmpty() ? gossip : gossip.join("192.0.2.1", seed));
        nodes.add(new OverlayNode(config, options, null, observed(), System::nanoTime));
        return nodes.getLast();
    }

    @Override
    public void close() throws IOException {
        for (OverlayNode node : nodes.reversed()) {
            node.close();
        }
    }
}
