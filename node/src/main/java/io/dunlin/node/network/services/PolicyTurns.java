package io.dunlin.node.network.services;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import io.dunlin.node.state.records.TurnQuery;
import io.dunlin.node.state.services.Seniority;
import io.dunlin.node.state.services.TurnArbiter;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Orders the commands that different nodes run on one service's shared policy (docs/adr/0136). Thread-safe.
 * <ol>
 *   <li>A node asks the network's longest-running node for the turn, and names the revision that it knows.
 *   <li>That node's {@link TurnArbiter} refuses while another command runs, or until gossip has delivered its result.
 *   <li>A node that is silent, or whose version lacks the query, is replaced by the next in seniority.
 *   <li>After the command, the node ends the turn, and names the revision that the next one must know.
 * </ol>
 */
public final class PolicyTurns {
    private static final PrintableLog LOG = PrintableLog.of(PolicyTurns.class);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Outlasts the turn of a node that has crashed. With a last query, it stays below the control client's timeout. */
    private static final Duration MAX_WAIT = TurnArbiter.LEASE.plusSeconds(2);

    private static final Bytes GRANTED = Bytes.wrap(new byte[] {1});

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NetworkState network;
    private final PolicyTable table;
    private final SharedPolicies shared;
    private final PeerQueries queries;
    private final TurnArbiter arbiter = new TurnArbiter();

    PolicyTurns(
            NodeEnvironment env,
            NodeLock lock,
            NetworkState network,
            PolicyTable table,
            SharedPolicies shared,
            PeerQueries queries) {
        this.env = env;
        this.lock = lock;
        this.network = network;
        this.table = table;
        this.shared = shared;
        this.queries = queries;
    }

    /** Returns the handler of a node, which finds each network's instance by its VNI. */
    public static PeerQueries.Handler handler(IntFunction<Optional<PolicyTurns>> networks) {
        return (from, bytes) -> {
            TurnQuery query = TurnQuery.decode(bytes).orElseThrow(() -> new IOException("the query is malformed"));
            return networks.apply(query.vni())
                    .orElseThrow(() -> new IOException("it is not attached to the network"))
                    .answer(from, query);
        };
    }

    private Bytes answer(String from, TurnQuery query) {
        synchronized (lock) {
            String service = query.service();
            long now = env.nanoClock().getAsLong();
            if (query.isEnd()) {
                arbiter.end(service, from, query.id(), query.revision(), now);
                return Bytes.EMPTY;
            }
            // A removal is left out, because a node that has forgotten it would never catch up.
            Revision local = shared.get(service).isOpen() ? null : shared.revisionOf(service);
            return arbiter.begin(service, from, query.id(), query.revision(), local, now) ? GRANTED : Bytes.EMPTY;
        }
    }

    /** Implements {@link io.dunlin.node.NetworkPolicies#awaitTurn}, given the service's name in lower case. */
    Closeable await(String service) throws IOException {
        long id = env.entropy().nextLong(TurnQuery.MAX_ID);
        String granter;
        try {
            granter = acquire(service, id);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "interrupted before the rules of service \"" + service + "\" were changed");
        }
        synchronized (lock) {
            shared.beginCommand(service);
        }
        return () -> {
            synchronized (lock) {
                shared.endCommand(service);
            }
            var _ = ask(granter, service, id, /* isEnd= */ true); // If this is lost, the turn expires.
        };
    }

    /** Returns the node that has granted the turn. */
    private String acquire(String service, long id) throws InterruptedException {
        var skipped = new HashSet<String>();
        long begin = env.nanoClock().getAsLong();
        while (true) {
            String node = table.seniority().map(Seniority::seniors).orElse(List.of()).stream()
                    .filter(each -> !skipped.contains(each))
                    .findFirst()
                    .orElse(env.name());
            try {
                if (ask(node, service, id, /* isEnd= */ false).get().equals(GRANTED)) {
                    return node;
                }
            } catch (ExecutionException e) {
                LOG.debug("node {}: no turn for the rules of service {}: {}", env.name(), service, e.toString());
                if (e.getCause() instanceof TimeoutException || e.getCause() instanceof PeerQueries.RefusedException) {
                    skipped.add(node);
                }
            }
            if (!skipped.contains(node) || node.equals(env.name())) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
            if (env.nanoClock().getAsLong() - begin > MAX_WAIT.toNanos()) {
                throw new IllegalStateException(
                        "the rules of service \"" + service
                                + "\" have not been changed, because node " + node
                                + " did not confirm that no other change is under way: try again, or check gossip between the nodes");
            }
        }
    }

    private CompletableFuture<Bytes> ask(String node, String service, long id, boolean isEnd) {
        var query = new TurnQuery(network.vni().value(), service, id, isEnd, currentRevision(service, isEnd));
        return queries.ask(node, PeerQueries.Topic.POLICY_TURN, query.encode(), ANSWER_TIMEOUT);
    }

    private @Nullable Revision currentRevision(String service, boolean isEnd) {
        synchronized (lock) {
            if (!isEnd) {
                try (var _ = lock.change()) {
                    network.requireOpen();
                    shared.learn();
                }
            }
            return shared.revisionOf(service);
        }
    }
}
