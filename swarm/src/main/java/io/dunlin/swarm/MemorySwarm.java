package io.dunlin.swarm;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.manager.MemoryPart;
import io.dunlin.cluster.state.Role;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.swarm.assembly.EmbeddedNode;
import io.dunlin.swarm.assembly.SwarmAgent;
import io.dunlin.swarm.assembly.ThisHost;
import io.dunlin.swarm.manage.Ingress;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;

/**
 * A swarm in the memory of one JVM, for tests of programs that embed {@link SwarmNode}: no sockets, no files, no privilege, and ready at once.
 *
 * <pre>{@code
 * try (var swarm = MemorySwarm.start()) {
 *     SwarmNode one = swarm.manager("host1");
 *     SwarmNode two = swarm.worker("host2");
 *     one.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
 *     Endpoint db = two.network("backend").attach(EndpointSpec.named("db").inMemory());
 *     swarm.cutOff("host2");                                                  // what does the program do now?
 * }
 * }</pre>
 *
 * <p>Networks, addresses, services, names, gossip, keys and packets are the real ones. What is left out is how managers come to agree: here they always do. Endpoints are {@link
 * io.dunlin.node.EndpointSpec#inMemory in memory} as well. Any thread.
 */
public final class MemorySwarm implements AutoCloseable {
    /** Addresses for tests between networks (RFC 2544): 198.18.0.0/15. */
    private static final long FIRST_ADDRESS = 0xC612_0000L;

    private static final int MOST_NODES = 1000;

    private final Host host = ThisHost.get();
    private final MemoryManagers managers;
    private final Set<InetAddress> cutOff = ConcurrentHashMap.newKeySet();
    private final MemoryPlatform platform =
            new MemoryPlatform((from, to) -> !cutOff.contains(from) && !cutOff.contains(to));
    private final Map<String, Member> members = new LinkedHashMap<>(); // under this
    private final List<TaskRunner> runners = new ArrayList<>(); // the same
    private int addresses;

    /** A node with what this swarm can do to it. */
    private record Member(SwarmNode node, MemoryPart part, InetAddress address) {}

    private MemorySwarm(IpamConfig pools) {
        this.managers = new MemoryManagers(host, pools, NodeConfig.VXLAN_PORT);
    }

    /** Begins a swarm without nodes, whose networks get their subnets from 10.0.0.0/8. */
    public static MemorySwarm start() {
        return start(IpamConfig.defaults());
    }

    /** The same with other pools. */
    public static MemorySwarm start(IpamConfig pools) {
        return new MemorySwarm(pools);
    }

    /** Has all nodes that are added from now on run tasks of this runner's kind. */
    public synchronized MemorySwarm runs(TaskRunner runner) {
        runners.add(runner);
        return this;
    }

    /** Adds a node that manages the swarm, beside others if there are some. */
    public SwarmNode manager(String name) throws IOException {
        return add(name, Role.MANAGER);
    }

    /**
     * Adds a node that manages nothing.
     *
     * @throws IllegalStateException if there is no manager yet
     */
    public SwarmNode worker(String name) throws IOException {
        synchronized (this) {
            if (members.isEmpty()) {
                throw new IllegalStateException("the first node of a swarm is its manager: add that first");
            }
        }
        return add(name, Role.WORKER);
    }

    private synchronized SwarmNode add(String name, Role role) throws IOException {
        if (members.containsKey(name)) {
            throw new IllegalStateException("the swarm has a node " + name + " already");
        }
        if (addresses == MOST_NODES) {
            throw new IllegalStateException("a swarm in memory has at most " + MOST_NODES + " nodes");
        }
        IpAddress address = IpAddress.ofIpv4((int) (FIRST_ADDRESS + ++addresses));
        InetAddress at = address.toInetAddress();
        MemoryPart part = managers.join(name, new InetSocketAddress(at, SwarmConfig.MANAGER_PORT), role);
        if (members.isEmpty()) {
            Ingress.make(part.requireManager(), host);
        }
        SwarmGossip gossip = SwarmGossip.of(part);
        GossipConfig settings =
                gossip.config(address.toString(), address.toString()).profile(Profile.local());
        var config = SwarmSettings.complete(NodeConfig.named(name).dataPath(address.toString()), part, settings);
        OverlayNode node = OverlayNode.start(config, NodeOptions.DEFAULT, new SwarmManagers(part, host), platform);
        Closeable membership = () -> {
            gossip.close();
            part.end();
        };
        var embedded = new EmbeddedNode(
                membership,
                node,
                (overlay, reconciler, agent) -> new SwarmAgent(part, host, overlay, reconciler, agent),
                new SwarmAgent.Settings(runners, false, _ -> {}));
        var added = new SwarmNode(embedded, null);
        members.put(name, new Member(added, part, at));
        return added;
    }

    private synchronized Member require(String name) {
        Member found = members.get(name);
        if (found == null) {
            throw new IllegalStateException("the swarm has no node " + name + ": it has " + members.keySet());
        }
        return found;
    }

    /** Has a node reach nobody, and nobody reach it, as when its cable is pulled. */
    public void cutOff(String name) {
        Member member = require(name);
        cutOff.add(member.address());
        member.part().cutOff(true);
    }

    /** Plugs the cable in again. */
    public void reconnect(String name) {
        Member member = require(name);
        cutOff.remove(member.address());
        member.part().cutOff(false);
    }

    /** Ends all nodes. */
    @Override
    public synchronized void close() throws IOException {
        var failures = new ConcurrentLinkedQueue<IOException>();
        try (var all = Executors.newVirtualThreadPerTaskExecutor()) { // each one lets its tasks' connections end
            for (Member member : members.values()) {
                all.execute(() -> {
                    try {
                        member.node().close();
                    } catch (IOException e) {
                        failures.add(e);
                    }
                });
            }
        }
        members.clear();
        if (!failures.isEmpty()) {
            throw failures.remove();
        }
    }
}
