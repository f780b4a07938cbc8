package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.identity.Certificates;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.RootAuthority;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.raft.Seat;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lets nodes in, and gives them their certificates. */
final class Registrar {
    /** How long this manager may be behind the one that decided. */
    private static final Duration BEHIND = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(10);

    /** As long as a host name may be (RFC 1035 section 2.3.4). */
    private static final int MOST_OF_NAME = 253;

    private final Roots roots;
    private final Consensus consensus;
    private final Agreement swarm;
    private final AddressBook book;
    private final Host host;

    Registrar(Roots roots, Consensus consensus, Agreement swarm, AddressBook book, Host host) {
        this.roots = roots;
        this.consensus = consensus;
        this.swarm = swarm;
        this.book = book;
        this.host = host;
    }

    Roots roots() {
        return roots;
    }

    private void catchUp() throws IOException {
        new ReadBarrier(consensus.seat().self().node(), swarm, host).await();
    }

    /** Lets a node in that shows a token. One that asks again, as it heard no answer, is the same node: its id comes of its key. */
    Admission join(ByteReader in) throws IOException {
        String token = in.text();
        byte[] request = in.raw();
        String name = in.text();
        int level = in.small();
        in.end();
        if (name.isBlank() || name.length() > MOST_OF_NAME || name.chars().anyMatch(Character::isISOControl)) {
            throw new Refused("a node's name has 1 to " + MOST_OF_NAME + " characters, and no control characters");
        }
        try {
            String node = RootAuthority.node(request);
            var _ = role(token); // before the barrier, so that only a token's holder causes a log entry
            catchUp();
            Role role = role(token);
            NodeEntry entry = NodeEntry.of(node, name, role, level, host.clock().millis());
            Outcome outcome = swarm.change(new Command.AddNode(entry, ""));
            if (outcome instanceof Outcome.Refused(var reason, var text) && reason != Outcome.Reason.EXISTS) {
                throw new Refused(text);
            }
            waitFor(node);
            NodeEntry joined = require(node);
            if (joined.role() == Role.MANAGER && role != Role.MANAGER) { // a signing request can be replayed
                throw new Refused("node " + node + " is a manager of this swarm: a worker's token does not admit it");
            }
            return admit(joined, request);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** The leader has decided, and this manager hears of it with the next message. */
    private void waitFor(String node) throws IOException {
        long end = host.end(BEHIND);
        while (find(node).isEmpty() && !host.isOver(end)) {
            host.pause(PAUSE);
        }
    }

    private Optional<NodeEntry> find(String id) throws IOException {
        return swarm.read(state -> state.node(id));
    }

    private Role role(String text) throws IOException, GeneralSecurityException {
        Map<Role, Integer> turns = swarm.read(state -> Map.of(
                Role.WORKER, state.tokenTurns(Role.WORKER),
                Role.MANAGER, state.tokenTurns(Role.MANAGER)));
        JoinToken token;
        try {
            token = JoinToken.parse(text);
        } catch (IllegalArgumentException e) {
            throw new Refused(String.valueOf(e.getMessage()));
        }
        for (Map.Entry<Role, Integer> role : turns.entrySet()) {
            if (roots.token(role.getKey(), role.getValue()).equals(token)) {
                return role.getKey();
            }
        }
        throw new Refused(
                "a valid join token is necessary to join this swarm: this one is of another swarm, or was rotated");
    }

    /**
     * Gives a node of the swarm another certificate, and a manager the root CA's key. Unless the caller's certificate
     * shows that it has all keys which this manager holds, that needs the latest state: the node may have been demoted.
     */
    Admission renew(X509Certificate shown, byte[] request) throws IOException {
        Subject subject = Subject.of(shown);
        String node = subject.node();
        boolean isPromoted = subject.role() != Role.MANAGER && require(node).role() == Role.MANAGER;
        if (isPromoted || roots.inUse().successor().isPresent()) {
            catchUp();
        }
        try {
            NodeEntry entry = require(node);
            new KeyBinder(swarm).bind(node, Certificates.keyDigest(shown), RootAuthority.node(request));
            return admit(entry, request);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Returns the next root with its private key. The caller must be authorized again before it is sent. */
    String nextRoot(String certificate) throws IOException {
        RootAuthority next = roots.successor(certificate)
                .orElseThrow(() -> new Refused("this manager does not have the key of that root CA"));
        catchUp();
        try {
            return next.toPem();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Records a node's key, and that it uses a certificate of the next root: it will not come back with the old one. */
    void seen(String node, X509Certificate shown) throws IOException {
        if (consensus.leader().isEmpty()) {
            return; // nothing can be committed, and the node asks again
        }
        String key = Certificates.keyDigest(shown);
        new KeyBinder(swarm).bind(node, key, key);
        if (swarm.read(state -> state.needsCertificate(node)) && roots.newest().hasSigned(shown)) {
            var _ = swarm.change(new Command.Certified(node));
        }
    }

    private NodeEntry require(String id) throws IOException {
        return find(id).orElseThrow(() -> new Refused("node " + id + " is no part of this swarm"));
    }

    private Admission admit(NodeEntry node, byte[] request) throws IOException, GeneralSecurityException {
        String swarmId = swarm.read(ClusterState::swarm);
        List<String> trusted = swarm.read(ClusterState::roots);
        RootAuthority signs = roots.newest();
        byte[] certificate = signs.sign(
                        request,
                        new Subject(swarmId, node.id(), node.role()),
                        host.clock().instant(),
                        roots.certificateLife(),
                        host.random())
                .getEncoded();
        Peer founder = consensus.seat().founder();
        return new Admission(
                certificate,
                trusted,
                book.toBytes(),
                node.role() == Role.MANAGER
                        ? Optional.of(new Admission.Managing(
                                roots.inUse().toPem(), new Seat(swarmId, founder, Peer.of(node))))
                        : Optional.empty());
    }
}
