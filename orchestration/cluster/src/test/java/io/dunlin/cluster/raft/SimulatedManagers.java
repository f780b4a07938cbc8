package io.dunlin.cluster.raft;

import static java.util.Objects.requireNonNull;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.testkit.VirtualTime;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.message.AppendEntriesRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A seeded simulation of managers on virtual time, with the real Raft implementation, state machine and file formats.
 * Messages are lost, duplicated, delayed and reordered. Managers are partitioned and killed, and unsynced writes are
 * torn.
 */
final class SimulatedManagers {
    static final String SWARM = "s1";
    static final String NETWORK = "shared";

    /** The interval at which a node reconciles its role with the cluster state. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** Small enough that short histories take snapshots by count and by size, drop entries and split batches. */
    static final Limits LIMITS = new Limits(60, 4000, 300, 500, 200, 1 << 20);

    final Random random;
    final VirtualTime time = new VirtualTime();
    final SimulatedOperator operator = new SimulatedOperator(this, "m0");
    final Map<String, Host> hosts = new TreeMap<>();
    final Set<String> failures = new HashSet<>();
    int largestBatch;
    double loss;
    private Set<String> part = Set.of();
    long kills;
    long changes;

    private final Clock clock = ((InstantSource)
                    () -> Instant.ofEpochMilli(1_800_000_000_000L + time.now() / 1_000_000))
            .withZone(ZoneOffset.UTC);

    /**
     * Creates the hosts.
     *
     * @param managers the eventual number of managers: the first initializes the swarm, and the others are added
     */
    SimulatedManagers(long seed, int managers) {
        this.random = new Random(seed);
        for (int i = 0; i < managers; i++) {
            hosts.put("m" + i, new Host("m" + i));
        }
        var founder = new Peer("m0", 1);
        host("m0").sit(new RaftIdentity(SWARM, founder, founder));
        propagateRole();
    }

    Host host(String id) {
        return requireNonNull(hosts.get(id));
    }

    /** Periodically lets a host learn its role from a random manager, as nodes do through their sessions. */
    private void propagateRole() {
        Host from = any();
        Host to = any();
        if (!isCut(from.id, to.id)) {
            from.consensus().ifPresent(each -> to.learnRole(each));
        }
        time.after(Duration.ofMillis(100).toNanos(), this::propagateRole);
    }

    private boolean isCut(String one, String other) {
        return part.contains(one) != part.contains(other);
    }

    long nowMillis() {
        return clock.millis();
    }

    void run(Duration duration) {
        time.pass(duration.toNanos());
    }

    /** Splits the managers into two random partitions. */
    void partitionAtRandom() {
        var one = new HashSet<String>();
        hosts.keySet().forEach(id -> {
            if (random.nextBoolean()) {
                one.add(id);
            }
        });
        part = one;
    }

    void heal() {
        part = Set.of();
        loss = 0;
    }

    Host any() {
        return List.copyOf(hosts.values()).get(random.nextInt(hosts.size()));
    }

    /** Initializes the swarm with all hosts as managers, and the given number of workers, named c0, c1 and so on. */
    void initSwarm(int workers) {
        var first = NodeEntry.of("m0", "host", Role.MANAGER, 1, nowMillis());
        operator.ask(new Command.InitSwarm(SWARM, first, "root", IpamConfig.defaults(), 4789), this::mustBeDone);
        for (String id : hosts.keySet()) {
            if (!id.equals("m0")) {
                add(id, Role.MANAGER);
            }
        }
        operator.ask(new Command.CreateNetwork(NetworkEntry.of(NETWORK, NETWORK)), this::mustBeDone);
        for (int i = 0; i < workers; i++) {
            add("c" + i, Role.WORKER);
        }
        until(() -> operator.isAnswered() && consensus("m0").quorum().voting().size() == hosts.size());
    }

    private void add(String id, Role role) {
        operator.ask(new Command.AddNode(NodeEntry.of(id, "host", role, 1, nowMillis()), ""), this::mustBeDone);
    }

    private void mustBeDone(Outcome outcome) {
        if (!outcome.equals(Outcome.DONE)) {
            throw new AssertionError(outcome.toString());
        }
    }

    @Override
    public String toString() {
        return hosts.values().stream()
                .map(host -> host.id + " "
                        + host.consensus()
                                .map(each -> each.identity().self() + " of " + each.quorum() + ", leader "
                                        + each.leader() + ", applied " + each.applied())
                                .orElse("is none"))
                .collect(Collectors.joining("; "));
    }

    /** Advances time until the condition holds, for at most one minute. */
    void until(BooleanSupplier condition) {
        for (int i = 0; i < 600 && !condition.getAsBoolean(); i++) {
            run(Duration.ofMillis(100));
        }
        if (!condition.getAsBoolean()) {
            throw new AssertionError("not within a minute: " + this);
        }
    }

    Consensus consensus(String id) {
        return host(id).consensus().orElseThrow(() -> new AssertionError(id + " is no manager"));
    }

    /** A host that may be a manager. */
    final class Host implements RaftNodeExecutor {
        final String id;
        final SimulatedDisk disk = new SimulatedDisk(random);
        Consumer<ClusterState> listener = _ -> {};
        private int incarnation;
        private @Nullable RaftIdentity identity;
        private @Nullable Consensus consensus;

        /** The log index at which the host last learned its role. Older information is ignored. */
        private long roleIndex;

        Host(String id) {
            this.id = id;
        }

        /** Learns this host's role from a manager's state. */
        private void learnRole(Consensus manager) {
            if (manager.applied() <= roleIndex || identity != null && manager.needs(identity.self())) {
                return;
            }
            roleIndex = manager.applied();
            Optional<NodeEntry> self = manager.state().nodes().stream()
                    .filter(node -> node.id().equals(id))
                    .findFirst();
            boolean isManager = self.isPresent() && self.get().role() == Role.MANAGER;
            RaftIdentity wanted =
                    isManager ? new RaftIdentity(SWARM, manager.identity().founder(), Peer.of(self.get())) : null;
            if (!Objects.equals(wanted, identity)) {
                changes++;
                incarnation++;
                consensus = null;
                sit(wanted);
            }
        }

        private void sit(@Nullable RaftIdentity other) {
            identity = other;
            start();
        }

        Optional<Consensus> consensus() {
            return Optional.ofNullable(consensus);
        }

        void start() {
            if (identity == null) {
                return;
            }
            try {
                consensus = Consensus.start(
                        identity,
                        new Consensus.Environment(
                                clock,
                                new Random(random.nextLong()),
                                this,
                                this::send,
                                disk,
                                (state, _) -> listener.accept(state)),
                        LIMITS);
            } catch (CorruptLogException e) {
                throw new UncheckedIOException(id + " has lost something", e);
                // The disk is too full to store a new Raft identity. Production code retries as well.
            } catch (IOException e) {
                retry(RETRY);
            }
        }

        void kill(Duration absence) {
            if (consensus == null) {
                return;
            }
            kills++;
            incarnation++;
            consensus = null;
            disk.crash();
            retry(absence);
        }

        /** Kills the host for longer than any test runs. */
        void lose() {
            kill(Duration.ofDays(1));
        }

        /** Forces a new cluster with this host as its only manager. */
        void takeOver() throws IOException {
            incarnation++;
            consensus = null;
            sit(ForceNewCluster.takeOver(disk, id));
        }

        private void retry(Duration absence) {
            int ofLife = incarnation;
            time.after(absence.toNanos(), () -> {
                if (ofLife == incarnation) {
                    start();
                }
            });
        }

        private void send(Peer to, byte[] message) {
            if (Messages.decode(message).message() instanceof AppendEntriesRequest append
                    && append.getLogEntries().size() > 1) {
                largestBatch = Math.max(largestBatch, message.length);
            }
            Host other = hosts.get(to.node());
            if (other == null || isCut(id, to.node())) {
                return;
            }
            int copies = random.nextInt(50) == 0 ? 2 : 1;
            for (int i = 0; i < copies; i++) {
                if (random.nextDouble() >= loss) {
                    int millis = random.nextInt(40) == 0 ? random.nextInt(3000) : 1 + random.nextInt(10);
                    time.after(
                            Duration.ofMillis(millis).toNanos(),
                            () -> other.consensus().ifPresent(each -> each.receive(id, message)));
                }
            }
        }

        @Override
        public void execute(Runnable task) {
            submit(task);
        }

        @Override
        public void submit(Runnable task) {
            schedule(task, 0, TimeUnit.NANOSECONDS);
        }

        @Override
        public void schedule(Runnable task, long delay, TimeUnit unit) {
            int ofLife = incarnation;
            time.after(unit.toNanos(delay), () -> {
                if (ofLife != incarnation) {
                    return;
                }
                task.run();
                consensus().flatMap(Consensus::internalError).ifPresent(failures::add);
            });
        }
    }

    /** Returns any running manager. */
    Consensus survivor() {
        return hosts.values().stream()
                .flatMap(host -> host.consensus().stream())
                .findFirst()
                .orElseThrow();
    }

    /** Returns the leader's ID according to a running manager. */
    String leader() {
        return survivor().leader().orElseThrow().node();
    }

    /** Sends the request to the leader known to a running manager, and passes on the response if one arrives. */
    void askAny(Request request, Consumer<Outcome> answered) {
        List<Host> there =
                hosts.values().stream().filter(each -> each.consensus != null).toList();
        if (!there.isEmpty()) {
            Host host = there.get(random.nextInt(there.size()));
            Host leader = host.consensus()
                    .flatMap(Consensus::leader)
                    .map(peer -> host(peer.node()))
                    .orElse(host);
            ask(leader, request, answered);
        }
    }

    private void ask(Host host, Request request, Consumer<Outcome> answered) {
        host.consensus().ifPresent(each -> {
            var _ = each.propose(request).whenComplete((outcome, failure) -> {
                if (failure == null) {
                    // outside the future, which would swallow assertion errors
                    time.after(0, () -> answered.accept(outcome));
                }
            });
        });
    }
}
