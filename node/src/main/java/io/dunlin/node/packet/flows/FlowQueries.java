package io.dunlin.node.packet.flows;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.FlowReport;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.queries.PeerQueries.Topic;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Collects the tables of other nodes, and answers their queries. A query consists of the maximum size of the answer.
 * Each node gets an equal share of the total, so none can crowd out the others. Thread-safe.
 */
public final class FlowQueries {
    static final int MAX_OPEN_QUERIES = 32;
    static final int MAX_TOTAL_BYTES = 4 << 20;

    /** A query gets at least this fraction of the timeout, however many nodes are waiting for their turn. */
    private static final int MAX_ROUNDS = 4;

    private static final int MAX_REASON_LENGTH = 200;

    private record Answer(Bytes bytes, Instant arrived) {}

    private final PeerQueries queries;
    private final Supplier<TableSnapshot> own;
    private final Supplier<Instant> clock;
    private final LongSupplier nanoClock;

    private FlowQueries(
            PeerQueries queries, Supplier<TableSnapshot> own, Supplier<Instant> clock, LongSupplier nanoClock) {
        this.queries = queries;
        this.own = own;
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    /** Starts answering the queries of other nodes. */
    public static FlowQueries serve(
            PeerQueries queries,
            Supplier<TableSnapshot> own,
            Disclosure disclosure,
            Supplier<Instant> clock,
            LongSupplier nanoClock) {
        queries.handle(Topic.FLOWS, (from, query) -> {
            long wanted = new RecordReader(query).number(Integer.BYTES);
            int size = Math.clamp(wanted, FlowAnswer.HEADER_BYTES, PeerQueries.MAX_ANSWER_BYTES);
            return FlowAnswer.encode(disclosure.to(from, own.get()), size, clock.get());
        });
        return new FlowQueries(queries, own, clock, nanoClock);
    }

    /** Returns the flows of this node and of those peers that answer in time. */
    public FlowReport collect(List<PeerStatus> peers, Duration timeout) throws InterruptedException {
        var missing = new HashMap<String, String>();
        var live = new ArrayList<String>();
        for (PeerStatus peer : peers) {
            if (peer.state() == PeerStatus.State.FAILED) {
                missing.put(peer.name(), "declared dead");
            } else {
                live.add(peer.name());
            }
        }
        return collect(live, missing, timeout);
    }

    FlowReport collect(List<String> nodes, Map<String, String> missing, Duration timeout) throws InterruptedException {
        var tables = new ArrayList<>(List.of(own.get()));
        Map<String, CompletableFuture<Answer>> answers = ask(nodes, timeout);
        for (String node : nodes) {
            CompletableFuture<Answer> pending = answers.get(node);
            if (pending == null) {
                missing.put(node, "not asked before the timeout");
                continue;
            }
            try {
                Answer answer = pending.get();
                Optional<TableSnapshot> table = FlowAnswer.decode(node, answer.bytes(), answer.arrived());
                table.ifPresentOrElse(tables::add, () -> missing.put(node, "the answer is malformed or too large"));
            } catch (ExecutionException e) {
                missing.put(node, describe(e));
            }
        }
        return MergedFlows.of(tables, missing);
    }

    private Map<String, CompletableFuture<Answer>> ask(List<String> nodes, Duration timeout)
            throws InterruptedException {
        int share = Math.min(PeerQueries.MAX_ANSWER_BYTES, MAX_TOTAL_BYTES / Math.max(1, nodes.size()));
        Bytes query = new RecordWriter().number(share, Integer.BYTES).bytes();
        long total = TimeUnit.NANOSECONDS.convert(timeout);
        long each = total / Math.clamp(Math.ceilDiv(nodes.size(), MAX_OPEN_QUERIES), 1, MAX_ROUNDS);
        long start = nanoClock.getAsLong();
        var open = new Semaphore(MAX_OPEN_QUERIES);
        var answers = new LinkedHashMap<String, CompletableFuture<Answer>>();
        for (String node : nodes) {
            open.acquire(); // Every open query ends before the timeout.
            long left = total - (nanoClock.getAsLong() - start);
            if (left <= 0) {
                break;
            }
            answers.put(
                    node,
                    queries.ask(node, Topic.FLOWS, query, Duration.ofNanos(Math.min(each, left)))
                            .thenApply(bytes ->
                                    new Answer(bytes.array().length <= share ? bytes : Bytes.EMPTY, clock.get()))
                            .whenComplete((_, _) -> open.release()));
        }
        return answers;
    }

    private static String describe(ExecutionException failure) {
        return switch (failure.getCause()) {
            case TimeoutException _ -> "no answer in time";
            case IOException refusal -> {
                String reason = String.valueOf(refusal.getMessage());
                yield reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH));
            }
            case null, default -> throw new IllegalStateException("a query for flows failed", failure);
        };
    }
}
