package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.identity.Certificates;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.identity.UntrustedPeerException;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.NodeKeys;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.Scope;
import io.dunlin.cluster.state.TokenEntry;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes each RPC on one connection by checking the caller's role. A connection can outlive demotions, removals and
 * root CA rotations, so only the certificate's signature check is cached. Not thread-safe.
 *
 * <p>A {@link RejectedException} is a permanent error for the caller. Any other {@link IOException} closes the
 * connection, so that the caller retries or fails over to another manager. Such a retryable error is thrown whenever
 * this manager's state may be stale.
 */
final class Authorizer {
    private final ClusterStore store;
    private final Consensus consensus;
    private final ManagerCredentials identity;
    private final RootCaStore roots;
    private final Clock clock;
    private @Nullable Verified verified;

    /**
     * A caller whose certificate has been verified against the given root CAs.
     *
     * @param key the digest of the caller's public key
     */
    private record Verified(Subject subject, String key, List<X509Certificate> roots) {}

    Authorizer(ClusterStore store, Consensus consensus, ManagerCredentials identity, RootCaStore roots, Clock clock) {
        this.store = store;
        this.consensus = consensus;
        this.identity = identity;
        this.roots = roots;
        this.clock = clock;
    }

    /** Throws an exception unless the caller is currently authorized to make this RPC. */
    void authorize(RpcMethod call, Optional<X509Certificate> presented, byte[] request) throws IOException {
        switch (call.access()) {
            case ANYONE -> {}
            case EXPIRED_NODE -> requireNode(verify(presented, true));
            case NODE -> requireNode(caller(presented));
            case RAFT_PEER -> requireRaftPeer(caller(presented), presented.orElseThrow(), call, request);
            case MANAGER -> requireManager(presented);
        }
    }

    /**
     * Validates the caller's certificate and returns its subject. This authenticates the caller but does not authorize
     * anything.
     */
    Subject subject(Optional<X509Certificate> presented) throws IOException {
        return caller(presented).subject();
    }

    private Verified caller(Optional<X509Certificate> presented) throws IOException {
        Verified before = verified;
        if (before != null && before.roots().equals(identity.roots())) {
            return before;
        }
        try {
            Verified now = verify(presented, false);
            verified = now;
            return now;
        } catch (RejectedException e) {
            if (before != null) { // Closing the connection makes the caller reconnect with its current certificate.
                throw new IOException("this connection's certificate is no longer trusted", e);
            }
            throw e;
        }
    }

    private Verified verify(Optional<X509Certificate> presented, boolean mayBeExpired) throws IOException {
        if (presented.isEmpty()) {
            throw new RejectedException(
                    "this request requires a certificate issued by this swarm, but the caller presented none");
        }
        List<X509Certificate> trusted = identity.roots();
        try {
            Subject subject = Certificates.check(presented.get(), trusted, mayBeExpired, clock.instant());
            return new Verified(subject, Certificates.keyDigest(presented.get()), trusted);
        } catch (UntrustedPeerException e) {
            throw new RejectedException(String.valueOf(e.getMessage()));
        }
    }

    private void requireNode(Verified caller) throws IOException {
        requireNotRemoved(caller.subject().node());
        requireNotExpired(caller.subject().node());
        requireOwnKey(caller);
    }

    /** The leader removes the nodes of an expired token, but only if there is a quorum. */
    private void requireNotExpired(String node) throws IOException {
        Optional<TokenEntry> token = store.read(state -> state.tokens().ofNode(node));
        if (token.isPresent() && token.get().isExpired(clock)) {
            throw new RejectedException(
                    "token " + token.get().name() + ", with which this node has joined, has expired");
        }
    }

    /**
     * Returns the caller's scope, or empty if it has none. A node that this manager does not know gets no answer, because
     * it may have had a scope: departures are not remembered for good.
     */
    Optional<Scope> scope(Optional<X509Certificate> presented) throws IOException {
        String node = subject(presented).node();
        // The node may join or depart between the two reads, so the second one confirms the first.
        Optional<Scope> scope = store.read(state -> state.scope(node));
        if (store.read(state -> state.node(node).isEmpty() || !state.scope(node).equals(scope))) {
            throw new IOException("this manager does not know node " + node);
        }
        return scope;
    }

    /** Rejects a certificate whose public key does not belong to the node named in its subject. */
    void requireOwnKey(Optional<X509Certificate> presented) throws IOException {
        requireOwnKey(caller(presented));
    }

    private void requireOwnKey(Verified caller) throws IOException {
        String node = caller.subject().node();
        if (hasOwnKey(caller)) {
            return;
        }
        if (!roots.nodeKeys().isEnforced()) {
            throw new IOException(
                    "this manager's replica is lagging and does not have the public key for node " + node + " yet");
        }
        if (!store.read(
                state -> state.node(node).isPresent() && state.nodeKeys().owns(node, caller.key()))) {
            requireNotRemoved(node);
            throw new RejectedException("the certificate of node " + node
                    + " does not match the key that the swarm has recorded for that node:"
                    + " run \"swarm leave --force\" there, and join again");
        }
    }

    private void requireNotRemoved(String node) throws IOException {
        if (store.read(state -> state.wasRemoved(node))) {
            throw RejectedException.removed(node);
        }
    }

    /**
     * Returns whether the caller's public key can be accepted without reading the cluster state. Key checks are
     * enforced once the first CA rotation has started. After a restart, the Raft log may not have been replayed yet, so
     * the root CA file is also checked for a rotation in progress.
     */
    private boolean hasOwnKey(Verified caller) {
        NodeKeys keys = roots.nodeKeys();
        return keys.owns(caller.subject().node(), caller.key())
                || !keys.isEnforced() && roots.active().successor().isEmpty();
    }

    /**
     * Requires the manager role in both the certificate and the cluster state. Both are needed because a certificate
     * stays valid after a demotion, and this manager's replica may not reflect the demotion yet.
     */
    void requireManager(Optional<X509Certificate> presented) throws IOException {
        Verified caller = caller(presented);
        requireNode(caller);
        if (caller.subject().role() != Role.MANAGER || !isManagerByState(caller)) {
            throw notAManager(caller);
        }
    }

    private boolean isManagerByState(Verified caller) throws IOException {
        return !roots.isAheadOfState()
                && store.read(state -> state.isManager(caller.subject().node()));
    }

    private static IOException notAManager(Verified caller) {
        return new IOException("node " + caller.subject().node() + " is not a manager");
    }

    /**
     * Requires a manager certificate that belongs to one of the following:
     * <ol>
     *   <li>a Raft member, even a demoted or removed one, because its vote may be needed to commit its own removal;
     *   <li>a manager in the cluster state that is about to be added to the Raft group;
     *   <li>a node that has the newest root CA key, if this manager follows no other leader. This manager may be new,
     *       or may have missed the promotion of the current leader.
     * </ol>
     */
    private void requireRaftPeer(Verified caller, X509Certificate presented, RpcMethod call, byte[] request)
            throws IOException {
        String node = caller.subject().node();
        if (caller.subject().role() != Role.MANAGER) {
            throw notAManager(caller);
        }
        if (hasOwnKey(caller) && consensus.isMember(node)) {
            return;
        }
        Optional<String> leader = consensus.leader().map(Peer::node);
        if (leader.equals(Optional.of(node)) && holdsNewestRoot(presented, call, request)) {
            return;
        }
        requireNotRemoved(node);
        boolean isAccepted = hasOwnKey(caller) && isManagerByState(caller)
                || leader.isEmpty() && holdsNewestRoot(presented, call, request);
        if (!isAccepted) {
            throw notAManager(caller);
        }
    }

    /**
     * Returns whether the caller has the newest root CA key. During a CA rotation, managers present TLS certificates
     * from the old root CA, and attach a certificate from the new root CA to their Raft messages.
     */
    private boolean holdsNewestRoot(X509Certificate presented, RpcMethod call, byte[] request) throws IOException {
        Optional<RootCa> next = roots.active().successor();
        if (next.isEmpty() && !roots.nodeKeys().isEnforced()) {
            return true;
        }
        X509Certificate newest =
                next.map(RootCa::certificate).orElse(identity.roots().getLast());
        if (Certificates.isSignedBy(presented, newest)) {
            return true;
        }
        if (call != RpcMethod.AGREE) {
            return false;
        }
        var in = new ByteReader(request);
        var _ = in.constant(RpcMethod.class);
        var _ = in.list(ByteReader::byteArray);
        return !in.isAtEnd() && Certificates.endorses(in.byteArray(), presented, newest);
    }
}
