package io.dunlin.node.nat.traversal;

import io.dunlin.node.nat.traversal.PathFinder.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The calls of {@link PathFinder#ping} that wait for an answer. */
final class PingRequests {
    private record Request(String peer, long startNanos, long deadline, Consumer<Optional<Report>> result) {}

    private final Members members;
    private final Function<String, Optional<Report>> reports;
    private final List<Request> requests = new ArrayList<>();

    PingRequests(Members members, Function<String, Optional<Report>> reports) {
        this.members = members;
        this.reports = reports;
    }

    void add(String peer, Duration timeout, Consumer<Optional<Report>> result, long nowNanos, long now) {
        Pair pair = members.byName.get(peer);
        if (pair == null) {
            result.accept(Optional.empty());
            return;
        }
        requests.add(new Request(peer, nowNanos, now + Math.min(timeout.toMillis(), Integer.MAX_VALUE), result));
        if (pair.current != null) {
            pair.current.probe(1, now);
        }
        pair.alarm.set(now);
    }

    /** Completes the requests that are older than a ping that was answered on the pair's current path. */
    void answered(Pair pair, long sentNanos) {
        List<Request> served = requests.stream()
                .filter(request -> request.peer.equals(pair.name()) && sentNanos - request.startNanos >= 0)
                .toList();
        requests.removeAll(served);
        served.forEach(request -> request.result.accept(reports.apply(pair.name())));
    }

    /** Ends the requests that have timed out, keeps the others' pairs pinging, and returns when to call it again. */
    long serve(long heartbeat, long now) {
        long next = Alarm.OFF;
        for (Request request : List.copyOf(requests)) {
            Pair pair = members.byName.get(request.peer);
            if (pair == null || now >= request.deadline) {
                requests.remove(request);
                request.result.accept(Optional.empty());
                continue;
            }
            next = Math.min(next, Math.min(request.deadline, now + heartbeat));
            pair.use(now);
            // A direct pair has no heartbeats that would make up for a lost ping.
            if (pair.isOpen() && pair.current != null && now - pair.current.lastSent >= heartbeat) {
                pair.current.probe(1, now);
                pair.alarm.set(now);
            }
        }
        return next;
    }
}
