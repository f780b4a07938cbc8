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
 * Whom the swarm lets in: its root certificates, and which tokens hold. No secret is part of it that others than its managers could read. Managers derive a token from the
 * root's private key and from how often the tokens of its role were turned, so that each can show it and none has to store it. For one thread.
 *
 * <p>A root is replaced in one go: nodes trust the next one beside the one in use, each gets a certificate of it, and after the last one the earlier root is trusted no more.
 */
final class Trust {
    private static final long LIFE_SECONDS = Duration.ofDays(90).toSeconds();

    /** The one in use, and the next while it replaces that. */
    private final List<String> roots = new ArrayList<>();

    /** Keys of roots that replaced others, by root, sealed with the key of the one before. */
    private final SortedMap<String, String> sealedKeys = new TreeMap<>();

    /** Nodes that have no certificate of the next root yet. */
    private final SortedSet<String> uncertified = new TreeSet<>();

    /** The root whose key managers fetch from each other, from its proposal until its rotation completes; else empty. */
    private String next = "";

    /** Managers that have confirmed the current step of that rotation. */
    private final SortedSet<String> holders = new TreeSet<>();

    private NodeKeys nodeKeys = NodeKeys.NONE;
    private final Map<Role, Integer> turns = new EnumMap<>(Role.class);
    private long lifeSeconds = LIFE_SECONDS;

    Trust() {
        for (Role role : Role.values()) {
            turns.put(role, 0);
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

    /** For how long a node's certificate holds. */
    long lifeSeconds() {
        return lifeSeconds;
    }

    void live(long seconds) {
        lifeSeconds = seconds;
    }

    /** How often the tokens for nodes of this role were turned. */
    int turns(Role role) {
        return turns.getOrDefault(role, 0);
    }

    void turn(Role role) {
        turns.merge(role, 1, Integer::sum);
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
                    Reason.NOT_ALLOWED, "it is the only root certificate that the swarm trusts: add another one first");
        }
        roots.remove(root);
        return Outcome.DONE;
    }

    /** @param nodes all that there are */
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
                Reason.IN_USE, "the swarm's root is being replaced already: nodes are getting their certificates");
    }

    /** A node has a certificate of the next root, or is gone. */
    void certified(String node) {
        if (uncertified.remove(node) && uncertified.isEmpty() && !isRotating()) {
            sealedKeys.remove(roots.removeFirst());
        }
    }

    String next() {
        return next;
    }

    /** Whether a {@link Command.RotateRoot} has been applied and its rotation is not complete. */
    private boolean isRotating() {
        return !next.isEmpty() && roots.contains(next);
    }

    /** The roots for which the key of the secrets must be sealed. */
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

    /** With a majority, every quorum includes a manager that can give the key to the others. */
    boolean hasMajority(List<String> managers) {
        return withoutNext(managers).size() * 2 < managers.size();
    }

    Outcome rotate(String root, List<String> managers, Collection<String> nodes) {
        if (roots.size() > 1) {
            return inProgress();
        }
        if (root.isEmpty() || !root.equals(next)) {
            return Secrets.changedMeanwhile();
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

    /** Drops the old root if a rotation waits for nobody any more. Returns whether it did. */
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

    /** The key is checked again here, because the manager that authenticated it may have been behind. */
    Outcome bind(NodeEntry node, Command.BindKey bind) {
        if (!nodeKeys.accepts(node, bind.shown())) {
            return Outcome.refused(Reason.NOT_ALLOWED, "that is not a key of node " + node.text());
        }
        nodeKeys = nodeKeys.with(bind);
        return Outcome.DONE;
    }

    /** A node was removed. */
    void forget(String node) {
        certified(node);
        holders.remove(node);
        nodeKeys = nodeKeys.without(node);
    }

    void write(ByteWriter out, int level) {
        out.all(roots, ByteWriter::text);
        for (Role role : Role.values()) {
            out.small(turns(role));
        }
        if (level > 1) {
            out.texts(sealedKeys).all(uncertified, ByteWriter::text).number(lifeSeconds);
        }
        if (level >= ClusterState.OF_NODE_KEYS) {
            nodeKeys.write(out.text(next).all(holders, ByteWriter::text));
        }
    }

    static Trust read(ByteReader in, int level) {
        var trust = new Trust();
        trust.roots.addAll(in.all(ByteReader::text));
        for (Role role : Role.values()) {
            trust.turns.put(role, in.small());
        }
        if (level > 1) {
            trust.sealedKeys.putAll(in.texts());
            trust.uncertified.addAll(in.all(ByteReader::text));
            trust.lifeSeconds = in.number();
        }
        if (level >= ClusterState.OF_NODE_KEYS) {
            trust.next = in.text();
            trust.holders.addAll(in.all(ByteReader::text));
            trust.nodeKeys = NodeKeys.read(in);
        }
        return trust;
    }
}
