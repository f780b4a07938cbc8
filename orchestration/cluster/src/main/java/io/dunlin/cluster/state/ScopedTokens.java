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
        if (!token.names().isEmpty()) {
            token.names().write(encoded);
        }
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
        Optional<Outcome> conflict =
                all().stream().flatMap(other -> conflict(token, other).stream()).findFirst();
        if (conflict.isEmpty()) {
            byId.put(token.id(), token);
        }
        return conflict.orElse(Outcome.DONE);
    }

    /** A token and its successor have the same names, so an overlap is a mistake only if their services differ. */
    private static Optional<Outcome> conflict(TokenEntry token, TokenEntry other) {
        Scope scope = token.scope();
        boolean mayShare = scope.sharesServiceWith(other.scope())
                || scope.services().equals(other.scope().services())
                || scope.networks().stream().noneMatch(other.scope()::allowsNetwork);
        return other.names()
                .overlap(token.names())
                .filter(_ -> !mayShare)
                .map(pattern -> Outcome.rejected(
                        Reason.EXISTS,
                        "token " + other.name() + " already reserves the name " + pattern
                                + ", and has other services: choose other names, or remove that token"));
    }

    /** Returns the tokens that reserve names in a network, given its name. */
    public List<TokenEntry> reservingIn(String network) {
        return byId.values().stream()
                .filter(token -> !token.names().isEmpty() && token.scope().allowsNetwork(network))
                .toList();
    }

    /**
     * Returns why an endpoint may not have a name, or empty if it may.
     *
     * @param own the token of the endpoint's node, if it has a scoped one
     */
    Optional<String> nameRefusal(Optional<TokenEntry> own, String network, String endpoint) {
        NamePatterns allowed = own.map(TokenEntry::names).orElse(NamePatterns.NONE);
        if (!allowed.isEmpty()) {
            return allowed.matches(endpoint, network)
                    ? Optional.empty()
                    : Optional.of(Scope.outside("name", endpoint, allowed.all()));
        }
        List<TokenEntry> reserving = reservingIn(network).stream()
                .filter(token -> token.names().matches(endpoint, network))
                .toList();
        return reserving.isEmpty()
                        || reserving.stream()
                                .anyMatch(
                                        token -> own.filter(token::lendsNamesTo).isPresent())
                ? Optional.empty()
                : Optional.of("the name " + endpoint + " is reserved by a scoped token in network " + network
                        + ": choose another name, or use a token that was created with --name " + endpoint);
    }

    /** Returns a copy of the token IDs, keyed by the IDs of their nodes. */
    public Map<String, String> holders() {
        return Map.copyOf(byNode);
    }

    boolean hasNames() {
        return byId.values().stream().anyMatch(token -> !token.names().isEmpty());
    }

    void writeNames(ByteWriter out) {
        byId.values().forEach(token -> token.names().write(out));
    }

    void readNames(ByteReader in) {
        byId.replaceAll((_, token) -> token.withNames(NamePatterns.read(in)));
        if (!hasNames()) { // Each state has exactly one encoding.
            throw new MalformedBytesException("the state lists the names of its tokens, but none has any");
        }
    }

    /** Returns why a token cannot admit a node, or empty if it can. */
    Optional<Outcome> refusal(String id, String node) {
        return refusal(id, byNode.containsKey(node));
    }

    /** Returns why a token cannot take over a node, or empty if it can. */
    Optional<Outcome> refusalOfMove(String id, String node) {
        return refusal(id, id.equals(byNode.get(node)));
    }

    private Optional<Outcome> refusal(String id, boolean isCounted) {
        TokenEntry token = byId.get(id);
        if (token == null || token.isSuperseded()) {
            return Optional.of(Outcome.rejected(Reason.NOT_ALLOWED, "this token has just been revoked"));
        }
        return isCounted || nodesOf(id).size() < MAX_NODES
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
