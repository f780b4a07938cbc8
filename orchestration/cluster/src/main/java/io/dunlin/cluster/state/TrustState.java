package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Outcome.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The root CA certificates and the join token rotation counts in the cluster state. No secret is stored in plaintext.
 * Managers derive a join token from the root CA's private key and the role's rotation count, so tokens do not need to
 * be stored. Not thread-safe.
 *
 * <p>During a root CA rotation, nodes trust both the active and the next root CA. Once every node has a certificate
 * from the next root CA, the old root CA is no longer trusted.
 */
final class TrustState {
    private static final long DEFAULT_VALIDITY_SECONDS = Duration.ofDays(90).toSeconds();

    /** The active root CA certificate, followed by the next root CA certificate during a CA rotation. */
    private final List<String> roots = new ArrayList<>();

    /**
     * The private keys of successor root CAs, keyed by certificate. Each is encrypted with the previous root CA's key.
     */
    private final SortedMap<String, String> encryptedKeys = new TreeMap<>();

    /** The nodes that have not yet obtained a certificate from the new root CA during a CA rotation. */
    private final SortedSet<String> uncertified = new TreeSet<>();

    /** The new root CA certificate while a CA rotation is proposed or in progress, or an empty string otherwise. */
    private String next = "";

    /** The managers that have confirmed the current step of the root CA rotation. */
    private final SortedSet<String> confirmedManagers = new TreeSet<>();

    private NodeKeys nodeKeys = NodeKeys.NONE;
    private final Map<Role, Integer> tokenRotations = new EnumMap<>(Role.class);
    private long validitySeconds = DEFAULT_VALIDITY_SECONDS;

    TrustState() {
        for (Role role : Role.values()) {
            tokenRotations.put(role, 0);
        }
    }

    List<String> roots() {
        return List.copyOf(roots);
    }

    String encryptedKey(String root) {
        return encryptedKeys.getOrDefault(root, "");
    }

    List<String> uncertified() {
        return List.copyOf(uncertified);
    }

    long validitySeconds() {
        return validitySeconds;
    }

    void setValidity(long seconds) {
        validitySeconds = seconds;
    }

    /** Returns the number of times that the join token of a role has been rotated. */
    int tokenRotations(Role role) {
        return tokenRotations.getOrDefault(role, 0);
    }

    void rotateToken(Role role) {
        tokenRotations.merge(role, 1, Integer::sum);
    }

    Outcome add(String root) {
        if (!roots.contains(root)) {
            roots.add(root);
        }
        return Outcome.DONE;
    }

    Outcome remove(String root) {
        if (!roots.contains(root)) {
            return Outcome.rejected(Reason.NOT_FOUND, "this swarm does not trust that root certificate");
        }
        if (roots.size() == 1) {
            return Outcome.rejected(
                    Reason.NOT_ALLOWED, "cannot remove the swarm's only root CA certificate: add another one first");
        }
        roots.remove(root);
        return Outcome.DONE;
    }

    /**
     * Starts a legacy root CA rotation, as used before format level 6.
     *
     * @param nodes the IDs of all nodes
     */
    Outcome replace(Command.ReplaceRoot replace, Collection<String> nodes) {
        if (roots.size() > 1) {
            return inProgress();
        }
        roots.add(replace.root());
        encryptedKeys.put(replace.root(), replace.sealedKey());
        uncertified.addAll(nodes);
        return Outcome.DONE;
    }

    private static Outcome inProgress() {
        return Outcome.rejected(
                Reason.IN_USE, "a root CA rotation is already in progress: nodes are renewing their certificates");
    }

    /** Records that a node has a certificate from the next root CA, or has been removed. */
    void certified(String node) {
        if (uncertified.remove(node) && uncertified.isEmpty() && !isRotating()) {
            encryptedKeys.remove(roots.removeFirst());
        }
    }

    String next() {
        return next;
    }

    /** Returns whether a {@link Command.RotateRoot} has been applied and its rotation is not complete. */
    private boolean isRotating() {
        return !next.isEmpty() && roots.contains(next);
    }

    /** Returns the root CAs for which the secrets' data encryption key must be wrapped. */
    List<String> wrappingRoots() {
        return isRotating() ? List.of(next) : roots();
    }

    Outcome propose(String root) {
        if (roots.size() > 1) {
            return inProgress();
        }
        next = root;
        confirmedManagers.clear();
        nodeKeys = nodeKeys.enforced();
        return Outcome.DONE;
    }

    void holds(Command.HoldsRoot holds) {
        if (holds.root().equals(next) && holds.isTrusted() == isRotating()) {
            confirmedManagers.add(holds.node());
        }
    }

    /** Returns the managers that have not confirmed the current step of a root CA rotation. */
    List<String> withoutNext(List<String> managers) {
        return managers.stream()
                .filter(node -> !next.isEmpty() && !confirmedManagers.contains(node))
                .toList();
    }

    /** Returns the nodes that a root CA rotation is still waiting for. */
    List<String> awaited(List<String> managers) {
        var all = new TreeSet<>(uncertified);
        if (isRotating()) {
            all.addAll(withoutNext(managers));
        }
        return List.copyOf(all);
    }

    /**
     * Returns whether a majority of the managers has the next root CA's private key. Every quorum then includes a
     * manager that can pass the key to the others.
     */
    boolean hasMajority(List<String> managers) {
        return withoutNext(managers).size() * 2 < managers.size();
    }

    Outcome rotate(String root, List<String> managers, Collection<String> nodes) {
        if (roots.size() > 1) {
            return inProgress();
        }
        if (root.isEmpty() || !root.equals(next)) {
            return Secrets.concurrentChange();
        }
        if (!hasMajority(managers)) {
            return Outcome.rejected(
                    Reason.NOT_ALLOWED,
                    "the root CA was not rotated: a majority of the managers must store its new key, and these have not: "
                            + String.join(", ", withoutNext(managers)));
        }
        roots.add(root);
        confirmedManagers.clear();
        uncertified.addAll(nodes);
        return Outcome.DONE;
    }

    /**
     * Completes the CA rotation by removing the old root CA, unless some nodes are still pending. Returns whether the
     * rotation was completed.
     */
    boolean complete(List<String> managers) {
        if (!isRotating() || !awaited(managers).isEmpty()) {
            return false;
        }
        roots.retainAll(List.of(next));
        encryptedKeys.clear();
        next = "";
        confirmedManagers.clear();
        return true;
    }

    NodeKeys nodeKeys() {
        return nodeKeys;
    }

    /**
     * Binds a public key to a node. The presented key is verified again here, because the manager that authenticated
     * the node may have had stale state.
     */
    Outcome bind(NodeEntry node, Command.BindKey bind) {
        if (!nodeKeys.accepts(node, bind.presented())) {
            return Outcome.rejected(Reason.NOT_ALLOWED, "the key does not belong to node " + node.describe());
        }
        nodeKeys = nodeKeys.with(bind);
        return Outcome.DONE;
    }

    /** Discards the CA rotation progress and the recorded public keys of a removed node. */
    void removeNode(String node) {
        certified(node);
        confirmedManagers.remove(node);
        nodeKeys = nodeKeys.without(node);
    }

    void write(ByteWriter out, int level) {
        out.list(roots, ByteWriter::string);
        for (Role role : Role.values()) {
            out.int32(tokenRotations(role));
        }
        if (level > 1) {
            out.stringMap(encryptedKeys).list(uncertified, ByteWriter::string).int64(validitySeconds);
        }
        if (level >= ClusterState.NODE_KEYS_LEVEL) {
            nodeKeys.write(out.string(next).list(confirmedManagers, ByteWriter::string));
        }
    }

    static TrustState read(ByteReader in, int level) {
        var trust = new TrustState();
        trust.roots.addAll(in.list(ByteReader::string));
        for (Role role : Role.values()) {
            trust.tokenRotations.put(role, in.int32());
        }
        if (level > 1) {
            trust.encryptedKeys.putAll(in.stringMap());
            trust.uncertified.addAll(in.list(ByteReader::string));
            trust.validitySeconds = in.int64();
        }
        if (level >= ClusterState.NODE_KEYS_LEVEL) {
            trust.next = in.string();
            trust.confirmedManagers.addAll(in.list(ByteReader::string));
            trust.nodeKeys = NodeKeys.read(in);
        }
        return trust;
    }
}
