package io.dunlin.node.state.addresses;

import io.dunlin.common.pacing.Backoff;
import io.dunlin.node.state.addresses.AddressMessage.Body;
import io.dunlin.node.state.addresses.Roster.Peer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A numbered question, which is repeated until it is answered. It is <em>complete</em> when the latest incarnation of every live
 * host in its audience has answered, including the hosts that were learned meanwhile. Not thread-safe.
 */
final class Round<A extends Body> {
    private static final long FIRST_RETRY = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_RETRY = TimeUnit.SECONDS.toNanos(1);

    private final Context context;
    private final Predicate<Peer> audience;
    private final long id;
    private final long startedAt;
    private final Map<String, Answer<A>> answers = new LinkedHashMap<>();
    private final Set<String> asked = new HashSet<>();
    private int retries;
    private long retryAt;

    private record Answer<A>(long incarnation, long epoch, A body) {}

    Round(Context context, Predicate<Peer> audience) {
        this.context = context;
        this.audience = audience;
        this.id = context.messenger().newRound();
        this.startedAt = context.now();
        this.retryAt = startedAt + FIRST_RETRY;
    }

    long startedAt() {
        return startedAt;
    }

    /** Records an answer, and returns false if it belongs to another round. */
    boolean accept(AddressMessage message, A body) {
        Peer peer = context.roster().peer(message.from());
        if (message.round() != id || peer == null) {
            return false;
        }
        answers.put(peer.name, new Answer<>(message.incarnation(), peer.epoch(), body));
        return true;
    }

    private boolean hasAnswered(Peer peer) {
        Answer<A> answer = answers.get(peer.name);
        return answer != null && answer.incarnation() == peer.incarnation && answer.epoch() == peer.epoch();
    }

    boolean isComplete() {
        return context.roster().peers().stream()
                .noneMatch(peer -> peer.isLive() && audience.test(peer) && !hasAnswered(peer));
    }

    boolean hasExpired() {
        return context.now() - startedAt > AddressTimes.ROUND_TIMEOUT;
    }

    List<A> answers() {
        return answers.values().stream().map(Answer::body).toList();
    }

    /** Returns the missing hosts that have not answered. */
    List<Peer> absent() {
        return context.roster().missing().stream()
                .filter(peer -> !hasAnswered(peer))
                .toList();
    }

    /** Sends the questions that are due, and returns when to call this method again. */
    long ask(Supplier<A> question) {
        long now = context.now();
        if (now >= retryAt) {
            asked.clear();
            retryAt = now + Backoff.delay(FIRST_RETRY, MAX_RETRY, ++retries);
        }
        A body = null;
        for (Peer peer : context.roster().peers()) {
            if (peer.isWorthAsking() && audience.test(peer) && !hasAnswered(peer) && asked.add(peer.name)) {
                body = body == null ? question.get() : body;
                context.messenger().ask(peer, id, body);
            }
        }
        return retryAt;
    }
}
