package io.dunlin.compatibility.fleet;

import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.testkit.VirtualTime;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * One network outage of one node among 3 to 7, on virtual time:
 *
 * <ol>
 *   <li>Each node is the only backend of a service, and has a connection to each of the others. For even seeds, they are
 *       a swarm with one task on each node.
 *   <li>A random node, which may be the only manager, is cut off, and returns.
 *   <li>The harm is recorded until all timeouts have passed.
 * </ol>
 */
final class OutageSimulation {
    private static final long STEP_NANOS = 20_000_000;
    private static final Cidr UNDERLAY = Cidr.parse("198.18.0.0/15");
    private static final Cidr SUBNET = Cidr.parse("10.119.0.0/18");

    private final VirtualTime time = new VirtualTime();
    private final List<SimulatedJvm> jvms = new ArrayList<>();
    private final Map<SimulatedJvm, SimulatedConnections> connections = new LinkedHashMap<>();
    private final Set<Harm> harm = EnumSet.noneOf(Harm.class);
    private final long seed;
    private final boolean isSwarm;
    private final SplittableRandom random;
    private final SimulatedJvm victim;

    /** What an outage has done to the node that was cut off, or among the others. */
    enum Harm {
        OWN_RESET,
        OWN_TASK_MOVED,
        OTHER_RESET,
        OTHER_TASK_MOVED,
        OTHER_DECLARED_DEAD
    }

    OutageSimulation(long seed) {
        this.seed = seed;
        this.isSwarm = seed % 2 == 0;
        this.random = new SplittableRandom(seed);
        var hosts = new LinkedHashMap<InetSocketAddress, SimulatedHost>();
        for (int i = random.nextInt(3, 8); i > 0; i--) {
            var host = new SimulatedHost(UNDERLAY.address(i), time, random, hosts);
            var settings = new SimulatedJvm.Settings("node" + i, "service" + i, SUBNET, host, random.split(), isSwarm);
            jvms.add(new CurrentJvm(settings, _ -> {}));
        }
        this.victim = jvms.get(random.nextInt(jvms.size()));
    }

    /** @param isWorstCase whether the outage ends early, just when the victim has declared another node dead */
    Set<Harm> run(Duration outage, boolean isWorstCase) throws IOException, GeneralSecurityException {
        jvms.forEach(jvm -> jvm.start(random.nextLong(STEP_NANOS)));
        time.pass(Duration.ofSeconds(10).toNanos());
        var scheduler = new SimulatedScheduler(jvms, seed);
        if (isSwarm) {
            scheduler.start();
        }
        time.pass(Duration.ofMillis(random.nextLong(2000, 12_000)).toNanos());
        List<List<TaskEntry>> tasks = jvms.stream().map(scheduler::tasksOn).toList();
        try (var batch = new PacketBatch(16, 1500)) {
            for (SimulatedJvm client : jvms) {
                var own = new SimulatedConnections(client, batch, random);
                peersOf(client).forEach(own::open);
                connections.put(client, own);
            }
            victim.host.side = 1;
            pass(outage, () -> isWorstCase && victim.livePeers().size() < jvms.size() - 1);
            victim.host.side = 0;
            pass(Duration.ofSeconds(45), () -> false);
        }
        connections.forEach((client, own) -> peersOf(client).stream()
                .filter(server -> !own.isOpen(server))
                .forEach(server -> harm.add(involvesVictim(client, server) ? Harm.OWN_RESET : Harm.OTHER_RESET)));
        for (int i = 0; i < jvms.size(); i++) {
            if (!scheduler.tasksOn(jvms.get(i)).containsAll(tasks.get(i))) {
                harm.add(jvms.get(i).equals(victim) ? Harm.OWN_TASK_MOVED : Harm.OTHER_TASK_MOVED);
            }
        }
        return harm;
    }

    private void pass(Duration duration, BooleanSupplier isOver) {
        long end = time.now() + duration.toNanos();
        while (time.now() < end && !isOver.getAsBoolean()) {
            time.pass(STEP_NANOS);
            connections.values().forEach(SimulatedConnections::sweep);
            for (SimulatedJvm client : jvms) {
                for (SimulatedJvm server : jvms) {
                    IpAddress address =
                            Objects.requireNonNull(server.endpoint).addresses().getFirst();
                    if (!involvesVictim(client, server) && !client.peers.isLive(SimulatedJvm.VNI, address)) {
                        harm.add(Harm.OTHER_DECLARED_DEAD);
                    }
                }
            }
        }
    }

    private boolean involvesVictim(SimulatedJvm client, SimulatedJvm server) {
        return client.equals(victim) || server.equals(victim);
    }

    private List<SimulatedJvm> peersOf(SimulatedJvm jvm) {
        return jvms.stream().filter(other -> !other.equals(jvm)).toList();
    }
}
