package io.dunlin.cluster.manager;

import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.SecretEntry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A member of an in-memory swarm, which is backed by {@link MemoryManagers}. */
public final class MemoryClusterMember implements ClusterMember {
    private final MemoryManagers managers;
    private final String node;
    private final InetSocketAddress address;
    private final RequestSequence requests;
    private final Listeners listeners = new Listeners();
    private volatile @Nullable Assignments assignments;
    private volatile boolean isCutOff;
    private volatile UnaryOperator<byte[]> queryHandler = _ -> new byte[0];

    MemoryClusterMember(MemoryManagers managers, String node, InetSocketAddress address, RequestSequence requests) {
        this.managers = managers;
        this.node = node;
        this.address = address;
        this.requests = requests;
    }

    InetSocketAddress address() {
        return address;
    }

    boolean isCutOff() {
        return isCutOff;
    }

    /** Simulates a network partition between this node and the managers, or heals the partition. */
    public void cutOff(boolean isPartitioned) {
        isCutOff = isPartitioned;
        managers.publish(this);
    }

    void receive(Assignments latest) {
        if (!isCutOff) {
            assignments = latest;
            listeners.accept(latest);
        }
    }

    @Override
    public String node() {
        return node;
    }

    @Override
    public Optional<Assignments> assignments() {
        return Optional.ofNullable(assignments);
    }

    @Override
    public void addListener(Consumer<Assignments> listener) {
        listeners.add(listener);
        assignments().ifPresent(listener);
    }

    @Override
    public void removeListener(Consumer<Assignments> listener) {
        listeners.remove(listener);
    }

    @Override
    public void setQueryHandler(UnaryOperator<byte[]> other) {
        queryHandler = other;
    }

    byte[] query(byte[] query) throws IOException {
        requireConnected();
        return queryHandler.apply(query);
    }

    @Override
    public List<InetSocketAddress> managers() {
        return List.copyOf(managers.managers().values());
    }

    @Override
    public Optional<InetSocketAddress> find(String manager) {
        return Optional.ofNullable(managers.managers().get(manager));
    }

    @Override
    public boolean isRemoved() {
        return managers.read(state -> state.wasRemoved(node));
    }

    @Override
    public String problem() {
        if (isRemoved()) {
            return "node " + node + " was removed from this swarm";
        }
        return isCutOff ? "no manager is reachable" : "";
    }

    @Override
    public boolean reachesManagers() {
        return !isCutOff;
    }

    @Override
    public Optional<ClusterStore> manager() {
        boolean isManager = managers.read(state ->
                state.node(node).filter(entry -> entry.role() == Role.MANAGER).isPresent());
        return isManager ? Optional.of(new LocalStore()) : Optional.empty();
    }

    @Override
    public Outcome change(Command command) throws IOException {
        requireConnected();
        return submit(command);
    }

    /** Applies a command as this node's next request, even if the node is cut off. */
    Outcome submit(Command command) {
        Request request = requests.next(command);
        try {
            return managers.apply(request);
        } finally {
            requests.complete(request);
        }
    }

    private void requireConnected() throws IOException {
        if (isCutOff) {
            throw new IOException(problem());
        }
    }

    @Override
    public NetworkEntry network(String name) throws IOException {
        requireConnected();
        return managers.read(state -> state.network(name))
                .orElseThrow(() -> new RejectedException(
                        RejectionCode.UNKNOWN_NETWORK, "network " + name + " not found in the swarm"));
    }

    @Override
    public byte[] secret(String name) throws IOException {
        requireConnected();
        return managers.secretCipher(new LocalStore()).decryptForNode(node, name);
    }

    /** Removes the member without notifying the swarm, as if its host had crashed. */
    public void crash() {
        managers.remove(this);
    }

    /** The {@link ClusterStore} that this node exposes while it has the manager role. */
    private final class LocalStore implements ClusterStore {
        @Override
        public <T> T read(Function<ClusterState, T> query) {
            return managers.read(query);
        }

        @Override
        public void catchUp() {
            // All managers share one state, so none can lag behind.
        }

        @Override
        public <T> T find(Function<ClusterState, Optional<T>> query) throws IOException {
            return read(query).orElseThrow(() -> new IOException("the object no longer exists"));
        }

        @Override
        public Outcome change(Command command) throws IOException {
            Optional<Outcome> refusal = LevelUpgrade.prepare(this, command);
            return refusal.isPresent() ? refusal.get() : MemoryClusterMember.this.change(command);
        }

        @Override
        public StateListeners stateListeners() {
            return managers.stateListeners();
        }

        @Override
        public Optional<String> leader() {
            return managers.managers().keySet().stream().findFirst();
        }

        @Override
        public Set<String> probe(Set<String> nodes) {
            return managers.reachable(nodes);
        }

        @Override
        public byte[] queryNode(String other, byte[] query, Duration timeout) throws IOException {
            return managers.member(other).query(query);
        }

        @Override
        public Collection<String> unreachableManagers() {
            return managers.cutOff();
        }

        @Override
        public boolean isVoter(String other) {
            return true;
        }

        @Override
        public String encryptSecret(String name, byte[] secret) throws IOException {
            return managers.secretCipher(this).encrypt(name, secret);
        }

        @Override
        public byte[] decrypt(SecretEntry entry) throws IOException {
            return managers.secretCipher(this).decryptForManager(entry);
        }

        @Override
        public boolean hasContent(SecretEntry entry, byte[] content) throws IOException {
            return managers.secretCipher(this).hasContent(entry, content);
        }
    }
}
