package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** What was answered to requests that may come again. For one thread. */
final class Answers {
    /** An asker with more requests under way has lost its way. */
    static final int MOST_OPEN = 1024;

    private final SortedMap<String, Asker> askers = new TreeMap<>();

    private static final class Asker {
        long answeredBelow = Long.MIN_VALUE;
        final SortedMap<Long, Outcome> open = new TreeMap<>();
    }

    /** What a request is answered without being applied: what it was answered before, or why it comes too late. */
    Optional<Outcome> known(Request request) {
        Asker asker = askers.computeIfAbsent(request.asker(), _ -> new Asker());
        Outcome before = asker.open.get(request.number());
        if (before != null) {
            return Optional.of(before);
        }
        if (request.number() < asker.answeredBelow) {
            return Optional.of(Outcome.refused(
                    Reason.STALE,
                    "request " + request.number() + " was answered before: the next one has to be "
                            + asker.answeredBelow + " or greater"));
        }
        if (request.answeredBelow() > asker.answeredBelow) {
            asker.answeredBelow = Math.min(request.answeredBelow(), request.number());
            asker.open.headMap(asker.answeredBelow).clear();
        }
        return asker.open.size() < MOST_OPEN
                ? Optional.empty()
                : Optional.of(Outcome.refused(
                        Reason.NOT_ALLOWED, "node " + request.asker() + " has " + MOST_OPEN + " requests under way"));
    }

    void keep(Request request, Outcome outcome) {
        askers.computeIfAbsent(request.asker(), _ -> new Asker()).open.put(request.number(), outcome);
    }

    /** Whether a request of this asker with at least this number has been applied. */
    boolean hasApplied(String node, long number) {
        Asker asker = askers.get(node);
        return asker != null && !asker.open.tailMap(number).isEmpty();
    }

    /** The node is gone for good. */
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
