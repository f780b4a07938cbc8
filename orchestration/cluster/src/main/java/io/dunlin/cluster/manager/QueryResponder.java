package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.rpc.RpcMethod;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * Answers the managers' {@linkplain AgentQueries queries} on a node. A manager resends a query until it gets the reply,
 * so a query that is still being handled is ignored: handling each copy would make a slow query slower still.
 * Thread-safe.
 */
final class QueryResponder {
    private final Executor executor;
    private final Replies replies;
    private final Set<Long> inProgress = ConcurrentHashMap.newKeySet();
    private volatile UnaryOperator<byte[]> handler = _ -> new byte[0];

    interface Replies {
        void send(byte[] reply) throws IOException;
    }

    QueryResponder(Executor executor, Replies replies) {
        this.executor = executor;
        this.replies = replies;
    }

    /** Sets the handler; see {@link ClusterMember#setQueryHandler}. */
    void setHandler(UnaryOperator<byte[]> other) {
        handler = other;
    }

    /** Handles a query asynchronously. */
    void accept(byte[] query) {
        executor.execute(() -> {
            try {
                var in = new ByteReader(query);
                respond(in.int64(), in.byteArray());
            } catch (IOException | RuntimeException e) {
                // The manager resends the query or times out.
            }
        });
    }

    private void respond(long id, byte[] request) throws IOException {
        if (!inProgress.add(id)) {
            return;
        }
        try {
            replies.send(new ByteWriter()
                    .constant(RpcMethod.RETURN)
                    .int64(id)
                    .byteArray(handler.apply(request))
                    .toBytes());
        } finally {
            inProgress.remove(id);
        }
    }
}
