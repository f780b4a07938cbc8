package io.dunlin.compatibility.recorded;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.Backup;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.StateListeners;
import io.dunlin.cluster.manager.ViewAssignments;
import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.Views;
import io.dunlin.compatibility.StoredSwarm;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The only manager of a swarm, on virtual time and without Raft. It writes each request to a transcript, with its
 * outcome and its effect on the services.
 */
final class RecordingManager implements ClusterMember, ClusterStore {
    static final List<String> WORKERS = List.of("x", "y", "z");

    private static final String NEW_SWARM = "level-";

    final ClusterState state;
    final Host host;
    private final Transcript transcript;
    private final String node;
    private final Map<String, ServiceEntry> recorded = new TreeMap<>();
    private long nowMillis = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();

    /** The latest sequence number. It starts above those that a stored swarm has seen. */
    private long number = Long.MAX_VALUE / 2;

    private boolean isPosingAsWorker;

    private static final class SeededRandom extends SecureRandom {
        private static final long serialVersionUID = 1;
        private final Random source = new Random(0);

        @Override
        public void nextBytes(byte[] bytes) {
            source.nextBytes(bytes);
        }
    }

    /**
     * Starts a swarm that has the networks {@code front} and {@code back}, and three more workers.
     *
     * @param origin {@code level-N} for a new swarm whose nodes support level N, or a folder in {@code stored}
     */
    RecordingManager(String origin, Transcript transcript) throws IOException {
        this.transcript = transcript;
        InstantSource clock = () -> Instant.ofEpochMilli(nowMillis);
        host = new Host(clock.withZone(ZoneOffset.UTC), () -> nowMillis * 1_000_000, this::advance, new SeededRandom());
        if (origin.startsWith(NEW_SWARM)) {
            state = ClusterState.empty();
            node = "m";
            var entry = NodeEntry.of(node, node, Role.MANAGER, Integer.parseInt(origin.replace(NEW_SWARM, "")), 0);
            send(node, new Command.InitSwarm("swarm", entry, "root", IpamConfig.defaults(), 4789));
            send(
                    node,
                    new Command.CreateNetwork(
                            NetworkEntry.of("ingress-id", "ingress").ingress()));
        } else {
            Path backup = new StoredSwarm(Path.of("stored", origin)).files().resolve("backup");
            state = Backup.read(backup).state();
            node = state.nodes().stream()
                    .map(NodeEntry::id)
                    .filter(state::isManager)
                    .findFirst()
                    .orElseThrow();
        }
        int level = state.node(node).orElseThrow().level();
        for (String worker : WORKERS) {
            send(node, new Command.AddNode(NodeEntry.of(worker, worker, Role.WORKER, level, nowMillis), ""));
        }
        for (String network : List.of("front", "back")) {
            send(node, new Command.CreateNetwork(NetworkEntry.of(network + "-id", network)));
        }
    }

    void advance(Duration time) {
        nowMillis += time.toMillis();
    }

    /** Lets every node support a format level, as at the end of a rolling upgrade. */
    void upgradeNodes(int level) {
        List.copyOf(state.nodes()).forEach(each -> send(each.id(), new Command.SetLevel(each.id(), level)));
    }

    /** Lets the workers run tasks. Two of them are in the same zone. */
    void reportCapacities() {
        raiseFor(ClusterState.TASKS_LEVEL);
        for (String worker : WORKERS) {
            var labels = new TreeMap<>(Map.of("zone", worker.equals("z") ? "b" : "a"));
            var capacity = new NodeCapacity(
                    List.of("program", "image"),
                    new Resources(2000, 1L << 30),
                    new NodeDescription(worker, "linux", "x86_64", labels));
            send(node, new Command.SetNode(worker, Availability.ACTIVE, labels));
            send(worker, new Command.ReportCapacity(worker, capacity));
        }
    }

    /** Raises the format level step by step, as the managers that wrote the stored Raft logs did. */
    void raiseFor(int minLevel) {
        int supported = state.nodes().stream().mapToInt(NodeEntry::level).min().orElseThrow();
        int wanted = minLevel;
        if (supported >= ClusterState.ENCRYPTED_LEVEL) {
            wanted = ClusterState.ENCRYPTED_LEVEL;
        } else if (supported >= ClusterState.EXTENDED_LEVEL
                && Math.max(minLevel, state.level()) >= ClusterState.TASKS_LEVEL) {
            wanted = Math.max(minLevel, ClusterState.EXTENDED_LEVEL);
        }
        if (wanted > state.level()) {
            send(node, new Command.RaiseLevel(wanted));
        }
    }

    /** While this is set, the node has only the view of the first worker. */
    void poseAsWorker(boolean isWorker) {
        isPosingAsWorker = isWorker;
    }

    /** Applies a command. Its outcome is only recorded. */
    void send(String sender, Command command) {
        var _ = apply(sender, command);
    }

    @Override
    public Outcome change(Command command) {
        return apply(node, command);
    }

    private Outcome apply(String sender, Command command) {
        number++;
        var request = new Request(sender, number, number, nowMillis, command.atLevel(state.level()));
        Outcome outcome = state.apply(request);
        transcript.add(command.getClass().getSimpleName() + " " + Transcript.digest(request.toBytes())
                + (outcome instanceof Outcome.Rejected no ? " " + no.reason() + ": " + no.message() : ""));
        if (command instanceof Command.PlanTasks plan) {
            plan.started()
                    .forEach(task -> transcript.add("  start " + task.id() + " in slot " + task.slot() + " of "
                            + task.service() + " on " + task.node()));
            plan.stopped().forEach(task -> transcript.add("  stop " + task));
        }
        state.services().forEach(this::recordChanges);
        return outcome;
    }

    private void recordChanges(ServiceEntry service) {
        ServiceEntry before = recorded.put(service.id(), service);
        if (service.equals(before)) {
            return;
        }
        String version = Command.UpdateService.ifUnchanged(service, service).expected();
        transcript.add("  " + service.name() + " " + service.id() + " has version " + version + ", "
                + service.attachments() + ", " + service.ports() + ", " + state.size(service));
        Map<String, String> old = before == null ? Map.of() : before.settings();
        old.keySet().stream()
                .filter(key -> !service.settings().containsKey(key))
                .forEach(key -> transcript.add("    - " + key));
        service.settings().forEach((key, value) -> {
            if (!value.equals(old.get(key))) {
                transcript.add("    + " + key + " = " + value);
            }
        });
    }

    /** Records the bytes of the whole state, and of what each worker receives. */
    void recordState() {
        transcript.add("state " + Transcript.digest(state.toBytes()) + " at level " + state.level() + ", views "
                + WORKERS.stream()
                        .map(worker -> Transcript.digest(Views.of(state, worker).toBytes()))
                        .toList());
    }

    @Override
    public String node() {
        return node;
    }

    @Override
    public Optional<ClusterStore> manager() {
        return isPosingAsWorker ? Optional.empty() : Optional.of(this);
    }

    @Override
    public Optional<Assignments> assignments() {
        return Optional.of(ViewAssignments.of(Views.of(state, WORKERS.getFirst())));
    }

    @Override
    public <T> T read(Function<ClusterState, T> query) {
        return query.apply(state);
    }

    @Override
    public <T> T find(Function<ClusterState, Optional<T>> query) throws IOException {
        return read(query).orElseThrow(() -> new IOException("the object no longer exists"));
    }

    @Override
    public Optional<String> leader() {
        return Optional.of(node);
    }

    /** Only encodes the secret, because real encryption would add nothing to a transcript. */
    @Override
    public String encryptSecret(String name, byte[] secret) {
        if (state.secrets().key().isEmpty()) {
            raiseFor(ClusterState.SECRETS_LEVEL);
        }
        if (state.secrets().key().isEmpty() && state.level() >= ClusterState.SECRETS_LEVEL) {
            send(
                    node,
                    new Command.SealSecretsKey(
                            "key", new TreeMap<>(Map.of(state.roots().getFirst(), "sealed"))));
        }
        return HexFormat.of().formatHex(secret);
    }

    @Override
    public byte[] decrypt(SecretEntry entry) {
        return HexFormat.of().parseHex(entry.sealed());
    }

    @Override
    public boolean hasContent(SecretEntry entry, byte[] content) {
        return Arrays.equals(decrypt(entry), content);
    }

    @Override
    public void catchUp() {
        // The only replica cannot lag behind.
    }

    // The scenarios need none of the following methods.

    @Override
    public StateListeners stateListeners() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Set<String> probe(Set<String> nodes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public byte[] queryNode(String other, byte[] query, Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Collection<String> unreachableManagers() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isVoter(String other) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void addListener(Consumer<Assignments> listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void removeListener(Consumer<Assignments> listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setQueryHandler(UnaryOperator<byte[]> handler) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<InetSocketAddress> managers() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<InetSocketAddress> find(String manager) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isRemoved() {
        throw new UnsupportedOperationException();
    }

    @Override
    public String problem() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean reachesManagers() {
        throw new UnsupportedOperationException();
    }

    @Override
    public NetworkEntry network(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public byte[] secret(String name) {
        throw new UnsupportedOperationException();
    }
}
