package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The scoped tokens of a swarm, and the nodes that each has admitted. Stored from {@link ClusterState#VERIFIED_LEVEL}
 * on. Not thread-safe.
 *
 * <p>A node never outlasts its token, so a member without a token here has joined with a worker or manager token. The
 * managers compare the expiry with their own clocks: the time in the cluster state never moves back, so one fast clock
 * would otherwise expire every later token too.
 */
public final class ScopedTokens {
    static final int MAX_TOKENS = 256;

    /** The size limit of an encoded token, whose scope is sent to every node that shares a network with its holder. */
    static final int MAX_TOKEN_BYTES = 2048;

    /** The limit of a token's current nodes, which ensures that all their departures are remembered. */
    static final int MAX_NODES = TemporaryNodes.MAX_DEPARTED;

    private final SortedMap<String, TokenEntry> byId = new TreeMap<>();

    /** The token IDs, keyed by node ID. */
    private final SortedMap<String, String> byNode = new TreeMap<>();

    /** Returns all tokens, ordered by ID. An expired token is included until the leader has removed it. */
    public Collection<TokenEntry> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    public Optional<TokenEntry> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Finds a token by its hash. The time that this takes reveals nothing about a token, only about its hash. */
    public Optional<TokenEntry> withHash(String hash) {
        return byId.values().stream()
                .filter(token -> !token.isSuperseded() && token.hash().equals(hash))
                .findFirst();
    }

    /** Returns the token that has admitted a current node, given the node's ID. */
    public Optional<TokenEntry> ofNode(String node) {
        return Optional.ofNullable(byNode.get(node)).flatMap(this::find);
    }

    /** Returns the IDs of the current nodes that a token has admitted. */
    public List<String> nodesOf(String token) {
        return byNode.entrySet().stream()
                .filter(node -> node.getValue().equals(token))
                .map(Map.Entry::getKey)
                .toList();
    }

    Outcome create(TokenEntry token) {
        var encoded = new ByteWriter();
        token.write(encoded);
        int size = encoded.toBytes().length;
        if (size > MAX_TOKEN_BYTES) {
            return Outcome.rejected(
                    Reason.INVALID,
                    "the token and its scope take " + size + " bytes, and the limit is " + MAX_TOKEN_BYTES
                            + ": list fewer networks, services or labels");
        }
        if (byId.containsKey(token.id())
                || byId.values().stream().anyMatch(other -> other.name().equalsIgnoreCase(token.name()))) {
            return Outcome.rejected(Reason.EXISTS, "token " + token.name() + " already exists");
        }
        if (byId.size() >= MAX_TOKENS) {
            return Outcome.rejected(
                    Reason.EXHAUSTED, "the swarm already has " + MAX_TOKENS + " tokens: remove one with \"token rm\"");
        }
        byId.put(token.id(), token);
        return Outcome.DONE;
    }

    /** Returns why a token cannot admit a node, or empty if it can. */
    Optional<Outcome> refusal(String id, String node) {
        TokenEntry token = byId.get(id);
        if (token == null || token.isSuperseded()) {
            return Optional.of(Outcome.rejected(Reason.NOT_ALLOWED, "this token has just been revoked"));
        }
        return byNode.containsKey(node) || nodesOf(id).size() < MAX_NODES
                ? Optional.empty()
                : Optional.of(Outcome.rejected(
                        Reason.EXHAUSTED,
                        "token " + token.name() + " already has " + MAX_NODES + " nodes: create another token"));
    }

    void addNode(String node, String token) {
        byNode.put(node, token);
    }

    void removeNode(String node) {
        byNode.remove(node);
    }

    /** Removes a token whose nodes have been removed. */
    void remove(String id) {
        byId.remove(id);
    }

    /** Stops all tokens from admitting nodes. They stay listed, so that their nodes can still be revoked. */
    void supersedeAll() {
        byId.replaceAll((_, token) -> token.superseded());
    }

    void write(ByteWriter out) {
        out.list(byId.values(), (each, token) -> token.write(each)).stringMap(byNode);
    }

    void read(ByteReader in) {
        for (TokenEntry token : in.list(TokenEntry::read)) {
            if (!byId.isEmpty() && byId.lastKey().compareTo(token.id()) >= 0) {
                throw new MalformedBytesException("token " + token.id() + " is out of order");
            }
            byId.put(token.id(), token);
        }
        byNode.putAll(in.stringMap());
        if (!byId.keySet().containsAll(byNode.values())) { // Such a node would have no restrictions.
            throw new MalformedBytesException("a node has joined with a token that does not exist");
        }
    }
}
