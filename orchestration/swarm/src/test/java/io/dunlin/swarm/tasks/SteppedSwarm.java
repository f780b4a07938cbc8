package io.dunlin.swarm.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** The real cluster state of a swarm on virtual time, without threads. Its first node, "a", is the leader while it is the only manager. */
public final class SteppedSwarm {
    public static final String NETWORK = "backend";
    public static final String SERVICE = "web";

    public final VirtualTime time = new VirtualTime();
    public final Host host = time.host();
    public final MemoryClusterMember leader;

    private final MemoryManagers managers = new MemoryManagers(host, IpamConfig.defaults(), 4789);

    public SteppedSwarm() {
        this(ClusterState.NEWEST_LEVEL);
    }

    public SteppedSwarm(int level) {
        leader = join("a", Role.MANAGER);
        commit(leader, new Command.RaiseLevel(level));
        commit(leader, new Command.CreateNetwork(NetworkEntry.of(NETWORK, NETWORK)));
    }

    public MemoryClusterMember join(String name, Role role) {
        try {
            return managers.join(name, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), role);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void commit(MemoryClusterMember sender, Command command) {
        try {
            assertThat(sender.change(command)).isEqualTo(Outcome.DONE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public <T> T read(Function<ClusterState, T> query) {
        try {
            return leader.manager().orElseThrow().read(query);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void createService(TaskSpec spec, Replicas replicas) {
        ServiceEntry entry = ServiceCodec.entry(SERVICE, NETWORK, ServiceSpec.named(SERVICE));
        commit(leader, new Command.CreateService(with(entry, spec, replicas)));
    }

    public void updateService(TaskSpec spec, Replicas replicas) {
        ServiceEntry after = with(service(), spec, replicas);
        commit(leader, new Command.UpdateService(SERVICE, List.of(), after.settings()));
    }

    private ServiceEntry with(ServiceEntry entry, TaskSpec spec, Replicas replicas) {
        return Rollouts.apply(entry, TaskCodec.of(spec, replicas), host.clock().millis());
    }

    public ServiceEntry service() {
        return read(state -> state.service(SERVICE)).orElseThrow();
    }

    /** Returns all tasks, ordered by slot. */
    public List<TaskEntry> tasks() {
        return read(state -> state.tasks().stream()
                .sorted(Comparator.comparingInt(TaskEntry::slot))
                .toList());
    }
}
