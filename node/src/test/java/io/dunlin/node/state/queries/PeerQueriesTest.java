package io.dunlin.node.state.queries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.queries.PeerQueries.Topic;
import io.dunlin.node.state.records.DigestAuthenticator;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class PeerQueriesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Map<String, PeerQueries> nodes = new HashMap<>();
    private final Queue<Runnable> handlers = new ArrayDeque<>();
    private final List<Bytes> sent = new ArrayList<>();
    private final ErrorLog errors = new ErrorLog("test");
    private boolean hasThreads = true;
    private final PeerQueries a = node("a", "a");
    private final PeerQueries b = node("b", "b");

    private PeerQueries node(String name, String signer) {
        var node = new PeerQueries(
                name, this::deliver, new DigestAuthenticator(signer), new Random(1), this::start, errors);
        node.handle(Topic.FLOWS, (from, query) -> Bytes.utf8(from + " asked " + query.text()));
        nodes.putIfAbsent(name, node);
        return node;
    }

    private void start(Runnable handler) {
        if (!hasThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        handlers.add(handler);
    }

    private void deliver(String to, Bytes message) {
        sent.add(message);
        PeerQueries receiver = nodes.get(to);
        if (receiver != null) {
            receiver.onMessage(message);
        }
    }

    private CompletableFuture<Bytes> ask(PeerQueries from, String to, Topic topic) {
        CompletableFuture<Bytes> answer = from.ask(to, topic, Bytes.utf8("why"), LONG);
        while (!handlers.isEmpty()) {
            handlers.remove().run();
        }
        return answer;
    }

    @Test
    void aHandlerLearnsWhichNodeAsks() {
        assertThat(ask(a, "b", Topic.FLOWS)).isCompletedWithValue(Bytes.utf8("a asked why"));
        assertThat(ask(b, "b", Topic.FLOWS)).isCompletedWithValue(Bytes.utf8("b asked why"));
        assertThat(sent).hasSize(2);
    }

    @Test
    void aQueryInTheNameOfAnotherNodeIsNotAnswered() {
        var _ = ask(node("a", "impostor"), "b", Topic.FLOWS);

        assertThat(QueryMessage.decode(sent.getLast()).orElseThrow().content().text())
                .isEqualTo("the query has no valid signature");
    }

    @Test
    void aResponseInTheNameOfAnotherNodeIsRejected() {
        nodes.put("b", node("b", "home"));

        for (Topic topic : Topic.values()) { // One is answered, and the other refused.
            assertThat(ask(a, "b", topic).exceptionNow()).hasMessage("node b responded without a valid signature");
        }
    }

    @Test
    void aResponseIsVerifiedOnceAndOnAnotherThread() {
        CompletableFuture<Bytes> answer = a.ask("b", Topic.FLOWS, Bytes.EMPTY, LONG);
        handlers.remove().run();
        a.onMessage(sent.getLast());

        assertThat(answer).isNotDone();
        assertThat(handlers).hasSize(1);
        handlers.remove().run();
        assertThat(answer).isCompletedWithValue(Bytes.utf8("a asked "));
    }

    @Test
    void aRefusalHasAPrintableReason() {
        assertThat(ask(a, "b", Topic.EXPLAIN).exceptionNow()).hasMessageContaining("does not support");

        b.handle(Topic.EXPLAIN, (_, _) -> {
            throw new IOException("no\nway");
        });
        assertThat(ask(a, "b", Topic.EXPLAIN).exceptionNow()).hasMessage("node b refused: no way");

        b.handle(Topic.EXPLAIN, (_, _) -> {
            throw new IllegalStateException("a defect");
        });
        assertThat(ask(a, "b", Topic.EXPLAIN).exceptionNow()).hasMessageNotContaining("a defect");
        assertThat(errors.snapshot()).hasSize(1);
    }

    @Test
    void queriesBeyondTheLimitAreRefusedAtOnce() {
        for (int i = 0; i < PeerQueries.MAX_RUNNING; i++) {
            assertThat(a.ask("b", Topic.FLOWS, Bytes.EMPTY, LONG)).isNotDone();
        }

        assertThat(ask(a, "b", Topic.FLOWS).exceptionNow()).hasMessageContaining("too many");
        assertThat(ask(a, "b", Topic.FLOWS)).isCompleted();
    }

    @Test
    void aSenderThatHasUsedItsShareLeavesRoomForOthers() {
        PeerQueries c = node("c", "c");
        var answers = new ArrayList<CompletableFuture<Bytes>>();
        // Each handler asks again before it returns, so all of them are running at the same time.
        b.handle(Topic.EXPLAIN, (_, _) -> {
            answers.add(ask(a, "b", Topic.EXPLAIN));
            answers.add(ask(c, "b", Topic.FLOWS));
            return Bytes.EMPTY;
        });

        assertThat(ask(a, "b", Topic.EXPLAIN)).isCompleted();

        assertThat(answers).hasSize(2 * PeerQueries.MAX_RUNNING_PER_SENDER);
        assertThat(answers.getFirst().exceptionNow()).hasMessageContaining("too many");
        assertThat(answers.get(1)).isCompletedWithValue(Bytes.utf8("c asked why"));
        assertThat(ask(a, "b", Topic.FLOWS)).isCompleted();
    }

    @Test
    void aQueryWithoutAResponseTimesOut() {
        assertThat(a.ask("absent", Topic.FLOWS, Bytes.EMPTY, Duration.ZERO))
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void aQueryThatGetsNoThreadFreesItsSlot() {
        hasThreads = false;
        for (int i = 0; i < PeerQueries.MAX_RUNNING; i++) {
            assertThatThrownBy(() -> ask(a, "b", Topic.FLOWS)).isInstanceOf(OutOfMemoryError.class);
        }
        hasThreads = true;
        assertThat(ask(a, "b", Topic.FLOWS)).isCompletedWithValue(Bytes.utf8("a asked why"));
    }
}
