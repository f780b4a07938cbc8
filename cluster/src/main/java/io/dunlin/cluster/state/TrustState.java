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
 * The root CA certificates and the join token rotation counts of the cluster state. It contains no secret in plaintext.
 * Managers derive a token from the root CA's private key and the rotation count of its role, so each can print it and
 * none stores it. Not thread-safe.
 *
 * <p>During a root CA rotation, nodes trust both the active and the next root CA. Each node gets a certificate from the
 * next one, and after the last node the old root CA is no longer trusted.
 */
final class TrustState {
    private static final long DEFAULT_VALIDITY_SECONDS = Duration.ofDays(90).toSeconds();

    /** The certificate of the active root CA, followed by that of the next one during a rotation. */
    private final List<String> roots = new ArrayList<>();

    /** The private keys of successor root CAs by certificate, each encrypted with the key of its predecessor. */
    private final SortedMap<String, String> sealedKeys = new TreeMap<>();

    /** The nodes that have no certificate from the next root CA yet. */
    private final SortedSet<String> uncertified = new TreeSet<>();

    /**
     * The root CA whose key the managers fetch from each other, from its proposal until its rotation completes;
     * otherwise empty.
     */
    private String next = "";

    /** The managers that have confirmed the current step of the rotation. */
    private final SortedSet<String> holders = new TreeSet<>();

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

    String sealedKey(String root) {
        return sealedKeys.getOrDefault(root, "");
    }

    List<String> uncertified() {
        return List.copyOf(uncertified);
    }

    /** Returns the validity period of node certificates, in seconds. */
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
            return Outcome.refused(Reason.NOT_FOUND, "this swarm does not trust that root certificate");
        }
        if (roots.size() == 1) {
            return Outcome.refused(
                    Reason.NOT_ALLOWED, "cannot remove the swarm's only root CA certificate: add another one first");
        }
        roots.remove(root);
        return Outcome.DONE;
    }

    /**
     * Starts a rotation as versions before format level 6 do.
     *
     * @param nodes the ids of all nodes
     */
    Outcome replace(Command.ReplaceRoot replace, Collection<String> nodes) {
        if (roots.size() > 1) {
            return inProgress();
        }
        roots.add(replace.root());
        sealedKeys.put(replace.root(), replace.sealedKey());
        uncertified.addAll(nodes);
        return Outcome.DONE;
    }

    private static Outcome inProgress() {
        return Outcome.refused(
                Reason.IN_USE, "a root CA rotation is already in progress: nodes are renewing their certificates");
    }

    /** Records that a node has a certificate from the next root CA, or has been removed. */
    void certified(String node) {
        if (uncertified.remove(node) && uncertified.isEmpty() && !isRotating()) {
            sealedKeys.remove(roots.removeFirst());
        }
    }

    String next() {
        return next;
    }

    /** Returns whether a {@link Command.RotateRoot} has been applied and its rotation is not complete. */
    private boolean isRotating() {
        return !next.isEmpty() && roots.contains(next);
    }

    /** Returns the root CAs for which the key of the secrets must be encrypted. */
    List<String> sealingRoots() {
        return isRotating() ? List.of(next) : roots();
    }

    Outcome propose(String root) {
        if (roots.size() > 1) {
            return inProgress();
        }
        next = root;
        holders.clear();
        nodeKeys = nodeKeys.enforced();
        return Outcome.DONE;
    }

    void holds(Command.HoldsRoot holds) {
        if (holds.root().equals(next) && holds.isTrusted() == isRotating()) {
            holders.add(holds.node());
        }
    }

    /** Returns the managers that have not confirmed the current step of a rotation. */
    List<String> withoutNext(List<String> managers) {
        return managers.stream()
                .filter(node -> !next.isEmpty() && !holders.contains(node))
                .toList();
    }

    /** Returns the nodes that a rotation waits for. */
    List<String> awaited(List<String> managers) {
        var all = new TreeSet<>(uncertified);
        if (isRotating()) {
            all.addAll(withoutNext(managers));
        }
        return List.copyOf(all);
    }

    /**
     * Returns whether a majority of the managers has the next key. Every quorum then includes a manager that can pass
     * it to the others.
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
            return Outcome.refused(
                    Reason.NOT_ALLOWED,
                    "the root CA was not rotated: a majority of the managers must store its new key, and these have not: "
                            + String.join(", ", withoutNext(managers)));
        }
        roots.add(root);
        holders.clear();
        uncertified.addAll(nodes);
        return Outcome.DONE;
    }

    /** Drops the old root CA if the rotation no longer waits for any node. Returns whether it did. */
    boolean complete(List<String> managers) {
        if (!isRotating() || !awaited(managers).isEmpty()) {
            return false;
        }
        roots.retainAll(List.of(next));
        sealedKeys.clear();
        next = "";
        holders.clear();
        return true;
    }

    NodeKeys nodeKeys() {
        return nodeKeys;
    }

    /**
     * Records a node's key. The key is checked again here, because the manager that authenticated it may have had stale
     * state.
     */
    Outcome bind(NodeEntry node, Command.BindKey bind) {
        if (!nodeKeys.accepts(node, bind.presented())) {
            return Outcome.refused(Reason.NOT_ALLOWED, "the key does not belong to node " + node.describe());
        }
        nodeKeys = nodeKeys.with(bind);
        return Outcome.DONE;
    }

    /** Discards the entries of a removed node. */
    void forget(String node) {
        certified(node);
        holders.remove(node);
        nodeKeys = nodeKeys.without(node);
    }

    void write(ByteWriter out, int level) {
        out.all(roots, ByteWriter::string);
        for (Role role : Role.values()) {
            out.int32(tokenRotations(role));
        }
        if (level > 1) {
            out.stringMap(sealedKeys).all(uncertified, ByteWriter::string).int64(validitySeconds);
        }
        if (level >= ClusterState.NODE_KEYS_LEVEL) {
            nodeKeys.write(out.string(next).all(holders, ByteWriter::string));
        }
    }

    static TrustState read(ByteReader in, int level) {
        var trust = new TrustState();
        trust.roots.addAll(in.all(ByteReader::string));
        for (Role role : Role.values()) {
            trust.tokenRotations.put(role, in.int32());
        }
        if (level > 1) {
            trust.sealedKeys.putAll(in.stringMap());
            trust.uncertified.addAll(in.all(ByteReader::string));
            trust.validitySeconds = in.int64();
        }
        if (level >= ClusterState.NODE_KEYS_LEVEL) {
            trust.next = in.string();
            trust.holders.addAll(in.all(ByteReader::string));
            trust.nodeKeys = NodeKeys.read(in);
        }
        return trust;
    }
}
