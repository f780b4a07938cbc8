package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.identity.Certificates;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.raft.RaftIdentity;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.TokenEntry;
import io.dunlin.cluster.state.WorkerRequests;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Admits nodes to the swarm and issues their certificates. */
record Registrar(RootCaStore roots, Consensus consensus, ClusterStore store, AddressBook book, Host host) {
    /** How long to wait for this manager's replica to catch up with the leader. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /** The maximum length of a node name, the same as for a host name (RFC 1035 section 2.3.4). */
    private static final int MAX_NAME_LENGTH = 253;

    /** The longest validity of a temporary node's certificate, because its departure is not remembered for good. */
    private static final Duration TEMPORARY_VALIDITY = Duration.ofDays(1);

    /**
     * What a valid token entitles its holder to.
     *
     * @param token the token's ID if it is scoped
     */
    private record Grant(Role role, Optional<String> token) {
        Command toAdd(NodeEntry node, boolean isTemporary) {
            if (token.isEmpty()) {
                return isTemporary ? new Command.AddTemporaryNode(node) : new Command.AddNode(node, "");
            }
            return isTemporary
                    ? new Command.AddScopedNode(node, token.get())
                    : new Command.AddStatefulScopedNode(node, token.get());
        }
    }

    private void catchUp() throws IOException {
        new ReadBarrier(consensus.identity().self().node(), store, host).await();
    }

    /**
     * Admits a node that presents a join token. Joining is idempotent, because the node ID is derived from the node's
     * public key.
     *
     * @param isTemporary whether to add a temporary node, which is a worker whatever its token
     */
    Admission join(ByteReader in, boolean isTemporary) throws IOException {
        JoinToken token = parse(in.string());
        byte[] request = in.byteArray();
        String name = in.string();
        int level = in.int32();
        in.requireEnd();
        if (name.isBlank() || name.length() > MAX_NAME_LENGTH || name.chars().anyMatch(Character::isISOControl)) {
            throw new RejectedException(
                    "invalid node name: expected 1 to " + MAX_NAME_LENGTH + " characters, and no control characters");
        }
        try {
            String node = RootCa.node(request);
            // Check the token before the read barrier, so that callers without a valid token cannot append to the Raft
            // log.
            var _ = grant(token);
            Optional<String> tooOld = WorkerRequests.refusalOfLevel(level);
            if (tooOld.isPresent()) {
                throw new RejectedException(tooOld.get());
            }
            catchUp();
            Grant grant = grant(token);
            Role role = grant.role();
            String unique = store.read(state -> state.nodeNames().nameFor(node, name));
            NodeEntry entry =
                    NodeEntry.of(node, unique, role, level, host.clock().millis());
            Outcome outcome = store.change(grant.toAdd(entry, isTemporary));
            if (outcome instanceof Outcome.Rejected(var reason, var text) && reason != Outcome.Reason.EXISTS) {
                throw new RejectedException(codeOfRefusedJoin(node), text);
            }
            waitFor(node);
            NodeEntry joined = require(node);
            // Prevents privilege escalation: a caller with only a worker token could replay a manager's certificate
            // signing request.
            if (joined.role() == Role.MANAGER && role != Role.MANAGER) {
                throw new RejectedException(
                        "node " + node + " is a manager of this swarm: it cannot join with a worker token");
            }
            if (!store.read(state -> state.tokens().ofNode(node).map(TokenEntry::id))
                    .equals(grant.token())) {
                throw new RejectedException("node " + node + " has joined this swarm with another token");
            }
            return admit(joined, request);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Asks the state, because outcomes are stored in it, and thus cannot gain a code. */
    private RejectionCode codeOfRefusedJoin(String node) throws IOException {
        catchUp(); // The leader may have refused because of an entry that this replica has not applied yet.
        return store.read(state -> {
            if (state.hasDeparted(node)) {
                return RejectionCode.JOIN_OF_DEPARTED_NODE;
            }
            return state.wasRemoved(node) ? RejectionCode.JOIN_OF_REMOVED_NODE : RejectionCode.OTHER;
        });
    }

    Role roleOf(String token) throws IOException {
        try {
            return grant(parse(token)).role();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Waits until a newly joined node appears in this manager's replica. The leader has already committed the join. */
    private void waitFor(String node) throws IOException {
        long deadline = host.deadline(CATCH_UP_TIMEOUT);
        while (find(node).isEmpty() && !host.isExpired(deadline)) {
            host.pause(POLL_INTERVAL);
        }
    }

    private Optional<NodeEntry> find(String id) throws IOException {
        return store.read(state -> state.node(id));
    }

    private static JoinToken parse(String text) throws RejectedException {
        try {
            return JoinToken.parse(text);
        } catch (IllegalArgumentException e) {
            throw new RejectedException(String.valueOf(e.getMessage()));
        }
    }

    private Grant grant(JoinToken token) throws IOException, GeneralSecurityException {
        return token.isScoped()
                ? new Grant(Role.WORKER, Optional.of(entryOf(token).id()))
                : new Grant(role(token), Optional.empty());
    }

    private TokenEntry entryOf(JoinToken token) throws IOException {
        String hash = token.hash();
        return store.read(state -> state.tokens().withHash(hash))
                .filter(found -> !found.isExpired(host.clock()))
                .orElseThrow(
                        () -> new RejectedException(
                                "this scoped token has expired or has been revoked, or the"
                                        + " swarm's root CA has been rotated: run \"overlay-node token create\" on a manager for a new one"));
    }

    /**
     * Moves a node to the scoped token that it presents, and returns that token's name. A request that changes nothing, or is
     * bound to be rejected, appends nothing to the Raft log.
     */
    String move(String node, String text) throws IOException {
        TokenEntry token = entryOf(parse(text));
        if (store.read(state -> state.tokens().ofNode(node))
                .filter(token::equals)
                .isEmpty()) {
            Optional<Outcome> refusal = store.read(state -> state.refusalOfMove(node, token.id()));
            if (refusal.isEmpty() && store.read(ClusterState::level) < ClusterState.NAMES_LEVEL) {
                throw new RejectedException("the swarm has format level " + store.read(ClusterState::level)
                        + ", in which a node cannot change its token: upgrade all managers");
            }
            Manager.require(
                    refusal.isPresent()
                            ? refusal.get()
                            : store.changeAndCatchUp(new Command.MoveToToken(node, token.id())));
        }
        return token.name();
    }

    private Role role(JoinToken token) throws IOException, GeneralSecurityException {
        Map<Role, Integer> rotations = store.read(state -> Map.of(
                Role.WORKER, state.tokenRotations(Role.WORKER),
                Role.MANAGER, state.tokenRotations(Role.MANAGER)));
        for (Map.Entry<Role, Integer> role : rotations.entrySet()) {
            if (roots.token(role.getKey(), role.getValue()).equals(token)) {
                return role.getKey();
            }
        }
        throw new RejectedException(
                "a valid join token is necessary to join this swarm: this token belongs to another swarm, has been rotated, or was not copied exactly");
    }

    /**
     * Renews a node's certificate. For a manager node, the response also includes the root CA's private key. The key
     * may be new to the caller, after a promotion or during a CA rotation. In those cases, a linearizable read first
     * checks that the node has not been demoted.
     */
    Admission renew(X509Certificate presented, byte[] request) throws IOException {
        Subject subject = Subject.of(presented);
        String node = subject.node();
        boolean isPromoted = subject.role() != Role.MANAGER && require(node).role() == Role.MANAGER;
        if (isPromoted || roots.active().successor().isPresent()) {
            catchUp();
        }
        try {
            NodeEntry entry = require(node);
            new KeyBinder(store).bind(node, Certificates.keyDigest(presented), RootCa.node(request));
            return admit(entry, request);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Returns the next root CA with its private key. The caller must be authorized again before the result is sent. */
    String nextRoot(String certificate) throws IOException {
        RootCa next = roots.successor(certificate)
                .orElseThrow(() -> new RejectedException("this manager does not have the key of that root CA"));
        catchUp();
        try {
            return next.toPem();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /**
     * Records a node's public key. During a CA rotation, also records whether the node's certificate was issued by the
     * next root CA. Such a node no longer depends on the old root CA.
     */
    void recordCertificate(String node, X509Certificate presented) throws IOException {
        if (consensus.leader().isEmpty()) {
            return; // Without a leader nothing can be committed. This is retried on the node's next poll.
        }
        String key = Certificates.keyDigest(presented);
        new KeyBinder(store).bind(node, key, key);
        if (store.read(state -> state.needsCertificate(node)) && roots.newest().hasSigned(presented)) {
            var _ = store.change(new Command.Certified(node));
        }
    }

    private NodeEntry require(String id) throws IOException {
        return find(id).orElseThrow(() -> RejectedException.unknownNode(id));
    }

    private Duration validity(NodeEntry node) throws IOException {
        Duration usual = roots.certificateValidity();
        boolean isTemporary = store.read(state -> state.temporaryNodes().contains(node.id()));
        return isTemporary && usual.compareTo(TEMPORARY_VALIDITY) > 0 ? TEMPORARY_VALIDITY : usual;
    }

    private Admission admit(NodeEntry node, byte[] request) throws IOException, GeneralSecurityException {
        String swarmId = store.read(ClusterState::swarm);
        List<String> trusted = store.read(ClusterState::roots);
        RootCa issuer = roots.newest();
        byte[] certificate = issuer.sign(
                        request,
                        new Subject(swarmId, node.id(), node.role()),
                        host.clock().instant(),
                        validity(node),
                        host.random())
                .getEncoded();
        Peer founder = consensus.identity().founder();
        return new Admission(
                certificate,
                trusted,
                book.toBytes(),
                node.role() == Role.MANAGER
                        ? Optional.of(new Admission.ManagerData(
                                roots.active().toPem(), new RaftIdentity(swarmId, founder, Peer.of(node))))
                        : Optional.empty());
    }
}
