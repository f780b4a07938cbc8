package io.dunlin.node.state.queries;

import io.dunlin.common.log.PrintableText;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.ipsec.rotation.internal.PeerIdentity;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.queries.QueryMessage.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * Sends queries to other nodes, and answers theirs. The messages travel over gossip's streams, so they reach nodes
 * behind NAT, and nodes whose data path is blocked.
 *
 * <p>In a swarm, queries and answers are signed, so each side can rely on the other's name. They are encrypted only with
 * the gossip key, so a member that forwards them can read them. Outside a swarm, any member can claim any name, and all
 * members are equally trusted. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // Topics are only appended.
public final class PeerQueries {
    public static final int MAX_QUERY_BYTES = 4096;
    public static final int MAX_ANSWER_BYTES = 256 << 10;

    /** The number of queries that the node answers at a time. Further ones are refused. */
    static final int MAX_RUNNING = 32;

    /** The share of one sender, which therefore cannot keep the node from answering others. */
    static final int MAX_RUNNING_PER_SENDER = 8;

    /** The subject of a query. The position of a constant is its code on the wire. */
    public enum Topic {
        FLOWS,
        EXPLAIN,
        REPLY_PATH,
        POLICY_TURN
    }

    /** The node has received the query and will not answer it, as opposed to being busy or silent. */
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        private RefusedException(String node, Bytes reason) {
            super("node " + node + " refused: " + PrintableText.of(reason.text()));
        }
    }

    /** Answers the queries of one topic. It may block briefly. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Returns an answer of at most {@link #MAX_ANSWER_BYTES}.
         *
         * @param query untrusted bytes
         * @throws IOException to refuse the query. The sender sees the message
         */
        Bytes answer(String from, Bytes query) throws IOException;
    }

    private record Pending(String node, CompletableFuture<Bytes> answer) {
        void fail(String reason) {
            answer.completeExceptionally(new IOException("node " + node + " " + reason));
        }
    }

    private final String self;
    private final BiConsumer<String, Bytes> sender;
    private final PeerAuthenticator authenticator;
    private final RandomGenerator ids;
    private final Executor threads;
    private final ErrorLog errors;
    private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
    private final Semaphore slots = new Semaphore(MAX_RUNNING);
    private final Map<String, Integer> runningBySender = new ConcurrentHashMap<>();

    /**
     * Creates an instance without handlers.
     *
     * @param sender sends a message to the named node, without blocking
     * @param ids an unpredictable, thread-safe random source
     * @param threads runs the handlers, and verifies responses
     */
    public PeerQueries(
            String self,
            BiConsumer<String, Bytes> sender,
            PeerAuthenticator authenticator,
            RandomGenerator ids,
            Executor threads,
            ErrorLog errors) {
        this.self = self;
        this.sender = sender;
        this.authenticator = authenticator;
        this.ids = ids;
        this.threads = threads;
        this.errors = errors;
    }

    public void handle(Topic topic, Handler handler) {
        handlers.put(topic.ordinal(), handler);
    }

    /**
     * Sends a query of at most {@link #MAX_QUERY_BYTES} to a node, which may be this one.
     *
     * @return the answer, which is untrusted. The future fails with an {@link IOException} if the node refuses or the
     *     response is forged, and with a {@link java.util.concurrent.TimeoutException} if there is no response. It may
     *     complete on the gossip thread
     */
    public CompletableFuture<Bytes> ask(String node, Topic topic, Bytes content, Duration timeout) {
        long id = ids.nextLong(1L << Byte.SIZE * QueryMessage.ID_BYTES);
        var answer = new CompletableFuture<Bytes>();
        pending.put(id, new Pending(node, answer));
        var _ = answer.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).whenComplete((_, _) -> pending.remove(id));
        send(signed(new QueryMessage(Kind.QUERY, topic.ordinal(), id, self, node, content, Bytes.EMPTY)));
        return answer;
    }

    /** Takes a gossip user message, and ignores it if it belongs to another protocol. Does not block. */
    public void onMessage(Bytes bytes) {
        QueryMessage.decode(bytes)
                .filter(message -> message.to().equals(self) && !message.from().equals(self))
                .ifPresent(this::receive);
    }

    private QueryMessage signed(QueryMessage message) {
        return message.to().equals(self) ? message : message.withProof(authenticator.sign(message.digest()));
    }

    private void send(QueryMessage message) {
        if (message.to().equals(self)) {
            receive(message);
        } else {
            sender.accept(message.to(), message.encode());
        }
    }

    private void receive(QueryMessage message) {
        if (message.kind() != Kind.QUERY) {
            complete(message);
        } else if (slots.tryAcquire()) {
            startResponse(message);
        } else {
            send(message.response(Kind.BUSY, Bytes.EMPTY));
        }
    }

    /** Responds on another thread. The caller's slot is released when that has ended, or cannot start. */
    private void startResponse(QueryMessage query) {
        boolean isStarted = false;
        try {
            threads.execute(() -> {
                try {
                    send(signed(respondTo(query)));
                } finally {
                    slots.release();
                }
            });
            isStarted = true;
        } finally {
            if (!isStarted) {
                slots.release();
            }
        }
    }

    private void complete(QueryMessage response) {
        Pending query = pending.get(response.id());
        // Only the first response counts, so a query costs one thread and one verification at most.
        if (query == null || !query.node().equals(response.from()) || !pending.remove(response.id(), query)) {
            return; // The response is late, or a duplicate.
        }
        if (response.kind() == Kind.BUSY) {
            query.fail("refused: it is answering too many queries");
            return;
        }
        threads.execute(() -> {
            if (!isAuthentic(response)) {
                query.fail("responded without a valid signature");
            } else if (response.kind() == Kind.ANSWER) {
                query.answer().complete(response.content());
            } else {
                query.answer().completeExceptionally(new RefusedException(query.node(), response.content()));
            }
        });
    }

    private QueryMessage respondTo(QueryMessage query) {
        Handler handler = handlers.get(query.topic());
        if (!isAuthentic(query)) {
            return refusal(query, "the query has no valid signature");
        }
        if (handler == null) {
            return refusal(query, "its version does not support this query");
        }
        // A query is counted only after its verification, so that nobody can use up another node's share.
        int running = runningBySender.merge(query.from(), 1, Integer::sum);
        try {
            if (running > MAX_RUNNING_PER_SENDER) {
                return query.response(Kind.BUSY, Bytes.EMPTY);
            }
            return query.response(Kind.ANSWER, handler.answer(query.from(), query.content()));
        } catch (IOException e) {
            return refusal(query, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            errors.record("queries", e);
            return refusal(query, "it failed to answer; see its log");
        } finally {
            runningBySender.computeIfPresent(query.from(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Every version that has these messages signs them, so a node with a roster accepts none without a signature. */
    private boolean isAuthentic(QueryMessage message) {
        PeerIdentity peer = authenticator.identity(message.from());
        if (peer.equals(PeerIdentity.ANONYMOUS) || message.from().equals(self)) {
            return true;
        }
        String signer = peer.signer();
        return signer != null
                && authenticator.verify(
                        signer, message.digest(), message.proof().array());
    }

    private static QueryMessage refusal(QueryMessage query, String reason) {
        return query.response(Kind.REFUSAL, Bytes.utf8(reason));
    }
}
