package io.dunlin.cluster.manager;

import io.dunlin.cluster.rpc.Refused;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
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

/** A node's membership in a swarm of {@link MemoryManagers}. */
public final class MemoryPart implements SwarmPart {
    private final MemoryManagers managers;
    private final String node;
    private final InetSocketAddress address;
    private final Requests requests;
    private final Listeners listeners = new Listeners();
    private volatile @Nullable Assignments news;
    private volatile boolean isCutOff;
    private volatile UnaryOperator<byte[]> answers = _ -> new byte[0];

    MemoryPart(MemoryManagers managers, String node, InetSocketAddress address, Requests requests) {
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

    /** Partitions the node from the managers, or reconnects it. */
    public void cutOff(boolean isSo) {
        isCutOff = isSo;
        managers.tell(this);
    }

    /** Wraps a command in this node's next request. */
    Request request(Command command) {
        return requests.next(command);
    }

    void hear(Assignments latest) {
        if (!isCutOff) {
            news = latest;
            listeners.accept(latest);
        }
    }

    @Override
    public String node() {
        return node;
    }

    @Override
    public Optional<Assignments> news() {
        return Optional.ofNullable(news);
    }

    @Override
    public void listen(Consumer<Assignments> listener) {
        listeners.add(listener);
        news().ifPresent(listener);
    }

    @Override
    public void ignore(Consumer<Assignments> listener) {
        listeners.remove(listener);
    }

    @Override
    public void answer(UnaryOperator<byte[]> other) {
        answers = other;
    }

    byte[] ask(byte[] question) throws IOException {
        requireReach();
        return answers.apply(question);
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
    public String trouble() {
        return isCutOff ? "no manager is reachable" : "";
    }

    @Override
    public Optional<Agreement> manager() {
        boolean isManager = managers.read(state ->
                state.node(node).filter(entry -> entry.role() == Role.MANAGER).isPresent());
        return isManager ? Optional.of(new Here()) : Optional.empty();
    }

    @Override
    public Outcome change(Command command) throws IOException {
        requireReach();
        Request request = request(command);
        try {
            return managers.decide(request);
        } finally {
            requests.end(request);
        }
    }

    private void requireReach() throws IOException {
        if (isCutOff) {
            throw new IOException(trouble());
        }
    }

    @Override
    public NetworkEntry network(String name) throws IOException {
        requireReach();
        return managers.read(state -> state.network(name))
                .orElseThrow(() -> new Refused("network " + name + " not found in the swarm"));
    }

    @Override
    public byte[] secret(String name) throws IOException {
        requireReach();
        return managers.vault(new Here()).open(node, name);
    }

    /** Removes the member without notifying the swarm, as if its host had crashed. */
    public void end() {
        managers.forget(this);
    }

    /** This node's access to the cluster state while it is a manager. */
    private final class Here implements Agreement {
        @Override
        public <T> T read(Function<ClusterState, T> question) {
            return managers.read(question);
        }

        @Override
        public void catchUp() {
            // All managers share one state, so none can lag behind.
        }

        @Override
        public <T> T find(Function<ClusterState, Optional<T>> question) throws IOException {
            return read(question).orElseThrow(() -> new IOException("the object no longer exists"));
        }

        @Override
        public Outcome change(Command command) throws IOException {
            return MemoryPart.this.change(command);
        }

        @Override
        public Optional<String> leader() {
            return managers.managers().keySet().stream().findFirst();
        }

        @Override
        public Set<String> heard(Set<String> nodes) {
            return managers.heard(nodes);
        }

        @Override
        public byte[] ask(String other, byte[] question, Duration limit) throws IOException {
            return managers.part(other).ask(question);
        }

        @Override
        public Collection<String> silent() {
            return managers.cutOff();
        }

        @Override
        public String seal(String name, byte[] secret) throws IOException {
            return managers.vault(this).seal(name, secret);
        }
    }
}
