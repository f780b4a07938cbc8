package io.dunlin.node.state;

import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.ipsec.rotation.internal.PeerIdentity;
import io.dunlin.node.Problem;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.managers.PeerListener;
import io.dunlin.node.managers.SignsOfLife;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.keys.ClusterKeys;
import io.dunlin.node.state.peers.ClusterMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's place in its cluster: its managers, and the components that start only after the parts that use them. These
 * are assigned once, before the node is attached to any network, but after gossip's threads have started. Thread-safe.
 */
public final class NodeMembership {
    private final String node;
    private final NodeLock lock;
    private final @Nullable Managers managers;
    private final PeerAuthenticator roster;
    private final SignsOfLife signsOfLife = new SignsOfLife();
    private final List<PeerListener> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable ClusterMember member;
    private volatile @Nullable AddressAuthority addresses;
    private volatile @Nullable ClusterKeys keys;

    public NodeMembership(String node, NodeLock lock, @Nullable Managers managers) {
        this.node = node;
        this.lock = lock;
        this.managers = managers;
        this.roster = newAuthenticator();
    }

    /** Returns the swarm's managers, or empty if the nodes coordinate only through gossip. */
    public Optional<Managers> managers() {
        return Optional.ofNullable(managers);
    }

    public PeerAuthenticator newAuthenticator() {
        return managers == null ? PeerAuthenticator.NONE : managers.authenticator();
    }

    /** Returns whether the managers have removed a node, or do not know it. */
    public boolean isExcluded(String name) {
        return managers != null
                && (managers.isRemoved(name) || roster.identity(name).equals(PeerIdentity.UNKNOWN));
    }

    /** Returns the local gossip member, or empty if gossip is not configured. */
    public Optional<ClusterMember> member() {
        return Optional.ofNullable(member);
    }

    public void setMember(ClusterMember started) {
        member = started;
    }

    public SignsOfLife signsOfLife() {
        return signsOfLife;
    }

    public boolean isAlive(String name) {
        return member().filter(self -> self.isAlive(name)).isPresent();
    }

    /** Returns whether a member gossips on this port. Workers call this method, so it does not allocate. */
    public boolean isMemberPort(int port) {
        ClusterMember self = member;
        return self != null && self.isMemberPort(port);
    }

    public AddressAuthority addresses() {
        return Objects.requireNonNull(addresses);
    }

    public void setAddresses(AddressAuthority started) {
        addresses = started;
    }

    /** Returns the key rotation, or empty if gossip is not encrypted: keys travel only over encrypted gossip. */
    public Optional<ClusterKeys> keys() {
        return Optional.ofNullable(keys);
    }

    public void setKeys(ClusterKeys started) {
        keys = started;
    }

    /** Adds a listener, and returns an action that removes it. */
    public Runnable watch(PeerListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    public void onNodesChanged() {
        keys().ifPresent(ClusterKeys::onNodesChanged);
        listeners.forEach(PeerListener::onPeersChanged);
    }

    /** Like {@link NodeLock#await}, for a condition that only other nodes can fulfill. */
    public <T> Optional<T> await(Supplier<Optional<T>> condition, Duration timeout) throws InterruptedException {
        if (member == null) {
            throw new IllegalStateException("node \"" + node
                    + "\" does not use gossip, so it cannot discover other nodes: configure NodeConfig.join");
        }
        return lock.await(condition, timeout);
    }

    /**
     * Reports a node that has been replaced, is split from its seeds, has met another cluster, or cannot decrypt what a member
     * sends. A swarm has its own checks.
     *
     * @param isLastHost whether all other hosts have retired, so that no seed is expected to answer
     */
    public List<Problem> joinProblems(boolean isLastHost) {
        ClusterMember self = member;
        if (self == null || managers != null) {
            return List.of();
        }
        Optional<String> successor = self.successor();
        if (successor.isPresent()) {
            return List.of(new Problem(
                    Problem.FATAL,
                    "this node",
                    "a newer node at " + successor.get()
                            + " has the same name: stop this one, or give it another name"));
        }
        String cause = self.members() > 1
                ? "the cluster may be split, because it cannot reach a seed: "
                : "it has joined none of its seeds: ";
        return Stream.of(
                        self.seedErrors().stream().limit(isLastHost ? 0 : 1).map(error -> cause + error),
                        self.foreignNodes().stream().limit(1),
                        self.unreadableMembers().stream().limit(1))
                .flatMap(details -> details)
                .map(detail -> new Problem(Problem.NODE, "this node", detail))
                .toList();
    }

    /** Returns a description of each unmet readiness prerequisite. */
    public List<String> waitsFor(BooleanSupplier isEncrypting) {
        var awaited = new ArrayList<String>();
        ClusterMember self = member;
        boolean mayHaveOthers = self != null && (self.isJoining() || self.members() > 1);
        if (mayHaveOthers && !addresses().knowsCluster()) {
            awaited.add("the state of the other nodes");
        }
        ClusterKeys currentKeys = keys;
        if (currentKeys != null && isEncrypting.getAsBoolean()) {
            currentKeys.missing().ifPresent(awaited::add);
        }
        return List.copyOf(awaited);
    }
}
