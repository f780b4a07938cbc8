package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Caches the outcomes of requests, so that a retried request is applied only once. Not thread-safe. */
final class OutcomeCache {
    /** The maximum number of unacknowledged requests per node. Only a misbehaving node exceeds it. */
    static final int MAX_IN_FLIGHT = 1024;

    private final SortedMap<String, Client> clients = new TreeMap<>();

    private static final class Client {
        long answeredBelow = Long.MIN_VALUE;
        final SortedMap<Long, Outcome> open = new TreeMap<>();
    }

    /**
     * Returns the cached outcome of a retried request, or a rejection if the request is stale or exceeds the in-flight
     * limit. Returns empty for a new request, which must be applied.
     */
    Optional<Outcome> lookUp(Request request) {
        Client client = clients.computeIfAbsent(request.sender(), _ -> new Client());
        Outcome before = client.open.get(request.number());
        if (before != null) {
            return Optional.of(before);
        }
        if (request.number() < client.answeredBelow) {
            return Optional.of(Outcome.rejected(
                    Reason.STALE,
                    "request " + request.number() + " has already been answered: the next request number must be "
                            + client.answeredBelow + " or greater"));
        }
        if (request.answeredBelow() > client.answeredBelow) {
            client.answeredBelow = Math.min(request.answeredBelow(), request.number());
            client.open.headMap(client.answeredBelow).clear();
        }
        return client.open.size() < MAX_IN_FLIGHT
                ? Optional.empty()
                : Optional.of(Outcome.rejected(
                        Reason.NOT_ALLOWED,
                        "node " + request.sender() + " has " + MAX_IN_FLIGHT + " requests in flight"));
    }

    void put(Request request, Outcome outcome) {
        clients.computeIfAbsent(request.sender(), _ -> new Client()).open.put(request.number(), outcome);
    }

    /**
     * Returns whether any request from the given node has been applied with a sequence number of at least
     * {@code number}.
     */
    boolean hasApplied(String node, long number) {
        Client client = clients.get(node);
        return client != null && !client.open.tailMap(number).isEmpty();
    }

    /** Returns whether this very request has been applied, or can no longer be. */
    boolean isSettled(Request request) {
        Client client = clients.get(request.sender());
        return client != null && (request.number() < client.answeredBelow || client.open.containsKey(request.number()));
    }

    void removeNode(String client) {
        clients.remove(client);
    }

    void write(ByteWriter out) {
        out.list(
                clients.entrySet(),
                (each, client) -> each.string(client.getKey())
                        .int64(client.getValue().answeredBelow)
                        .list(
                                client.getValue().open.entrySet(),
                                (one, open) -> Outcome.write(one.int64(open.getKey()), open.getValue())));
    }

    static OutcomeCache read(ByteReader in) {
        var cache = new OutcomeCache();
        in.list(each -> {
            var client = new Client();
            cache.clients.put(each.string(), client);
            client.answeredBelow = each.int64();
            each.list(one -> client.open.put(one.int64(), Outcome.read(one)) == null);
            return client;
        });
        return cache;
    }
}
