package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Caches the outcomes of requests, so that a retried request is applied only once. Not thread-safe. */
final class Answers {
    /** The maximum number of unacknowledged requests per node. Only a misbehaving node exceeds it. */
    static final int MOST_OPEN = 1024;

    private final SortedMap<String, Asker> askers = new TreeMap<>();

    private static final class Asker {
        long answeredBelow = Long.MIN_VALUE;
        final SortedMap<Long, Outcome> open = new TreeMap<>();
    }

    /**
     * Returns the outcome of a request that must not be applied: the cached outcome of a retry, or the refusal of a
     * stale or excess request. Empty for a new request.
     */
    Optional<Outcome> known(Request request) {
        Asker asker = askers.computeIfAbsent(request.asker(), _ -> new Asker());
        Outcome before = asker.open.get(request.number());
        if (before != null) {
            return Optional.of(before);
        }
        if (request.number() < asker.answeredBelow) {
            return Optional.of(Outcome.refused(
                    Reason.STALE,
                    "request " + request.number() + " has already been answered: the next request number must be "
                            + asker.answeredBelow + " or greater"));
        }
        if (request.answeredBelow() > asker.answeredBelow) {
            asker.answeredBelow = Math.min(request.answeredBelow(), request.number());
            asker.open.headMap(asker.answeredBelow).clear();
        }
        return asker.open.size() < MOST_OPEN
                ? Optional.empty()
                : Optional.of(Outcome.refused(
                        Reason.NOT_ALLOWED, "node " + request.asker() + " has " + MOST_OPEN + " requests in flight"));
    }

    void keep(Request request, Outcome outcome) {
        askers.computeIfAbsent(request.asker(), _ -> new Asker()).open.put(request.number(), outcome);
    }

    /** Returns whether a request of this node with at least this number has been applied. */
    boolean hasApplied(String node, long number) {
        Asker asker = askers.get(node);
        return asker != null && !asker.open.tailMap(number).isEmpty();
    }

    /** Discards the outcomes of a node that has been removed. */
    void forget(String asker) {
        askers.remove(asker);
    }

    void write(ByteWriter out) {
        out.all(
                askers.entrySet(),
                (each, asker) -> each.text(asker.getKey())
                        .number(asker.getValue().answeredBelow)
                        .all(
                                asker.getValue().open.entrySet(),
                                (one, open) -> Outcome.write(one.number(open.getKey()), open.getValue())));
    }

    static Answers read(ByteReader in) {
        var answers = new Answers();
        in.all(each -> {
            var asker = new Asker();
            answers.askers.put(each.text(), asker);
            asker.answeredBelow = each.number();
            each.all(one -> asker.open.put(one.number(), Outcome.read(one)) == null);
            return asker;
        });
        return answers;
    }
}
