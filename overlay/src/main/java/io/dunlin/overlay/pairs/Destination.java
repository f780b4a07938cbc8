package io.dunlin.overlay.pairs;

import io.dunlin.overlay.pairs.Answer.Obstacle;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to dial one address, and what its connections wait for. It does no I/O except to ask a session for an offer.
 * Thread-safe.
 *
 * <ol>
 *   <li>The first connection waits for a session.
 *   <li>The session is replaced every 20 seconds. That rotates its keys, and shows that the network and the peer's key
 *       still admit this workload. A peer that is merely silent keeps its session, as its connections would keep waiting.
 *   <li>A refusal, and a port that the peer does not offer, are quick answers that change while a program starts. For a
 *       minute, each connection therefore asks again.
 *   <li>After that, and after any other failure, connections do not wait, and the address is dialed in the background.
 * </ol>
 */
final class Destination {
    static final Duration RENEWAL = Duration.ofSeconds(20);
    static final Duration RETRY = Duration.ofSeconds(2);
    static final Duration STARTING = Duration.ofMinutes(1);
    static final Duration IDLE = Duration.ofMinutes(5);

    /** How long a connection waits for a peer that has accepted the session's TCP connection. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    /** A session that could not be renewed is given up well before the peer stops admitting it. */
    static final Duration MAX_AGE = Duration.ofMinutes(2);

    /** How long a failure counts as transient, which covers the lag of the platform's list and of neighbor caches. */
    private static final Duration RECENTLY = Duration.ofSeconds(30);

    private static final int MAX_MISSING_PORTS = 64;

    private String expected;
    private @Nullable Session session;

    /** Whether the latest attempt has shown that the session must take no new connections. */
    private boolean isBarred;

    private @Nullable Pending attempt;
    private Answer.@Nullable Unserved failure;
    private long failingSince;
    private long attemptedAt;
    private long wantedAt;
    private @Nullable Long lostAt;
    private final Map<Integer, Long> missingSince = new HashMap<>();
    private final Set<Integer> servedPorts = new HashSet<>();

    /** Starts an attempt, which must end with {@link #onSuccess} or {@link #onFailure}. */
    interface Dialer {
        /** Returns false if the attempt has to wait for others, which never happens to an urgent one. */
        boolean dial(boolean isUrgent);
    }

    private final Dialer dialer;

    Destination(String expected, long now, Dialer dialer) {
        this.expected = expected;
        this.wantedAt = now;
        this.dialer = dialer;
    }

    /** Notes that connections may follow, and dials in the background if that is due. */
    synchronized void want(String workload, long now) {
        update(workload, now);
        if (!isUsable(now) && (failure == null || now - attemptedAt >= RETRY.toNanos())) {
            dial(false, now);
        }
    }

    /** Returns what a connection to a port must wait for before it takes the {@link #answer}. */
    synchronized Optional<Pending> prepare(String workload, int port, long now) {
        update(workload, now);
        Session current = session;
        if (current != null && isUsable(now)) {
            if (current.offer().ports().contains(port)) {
                return Optional.empty();
            }
            if (missingSince.size() < MAX_MISSING_PORTS) {
                missingSince.putIfAbsent(port, now);
            }
            Long since = missingSince.get(port);
            return since != null && now - since < STARTING.toNanos()
                    ? Optional.of(current.ask(PATIENCE))
                    : Optional.empty();
        }
        if (failure == null || (failure.obstacle() == Obstacle.NO_AGENT && now - failingSince < STARTING.toNanos())) {
            dial(true, now);
            return Optional.ofNullable(attempt);
        }
        want(workload, now);
        return Optional.empty();
    }

    synchronized Answer answer(int port, long now) {
        Session current = session;
        if (current != null && isUsable(now)) {
            Message.Offer offer = current.offer();
            if (offer.ports().contains(port)) {
                servedPorts.add(port);
                missingSince.remove(port);
                return new Answer.Served(current.peer().workload().id(), offer.isDraining());
            }
            boolean isTransient = offer.isDraining() || servedPorts.contains(port);
            return new Answer.Unserved(Obstacle.OTHER_PORT, "its JVM does not listen on port " + port, isTransient);
        }
        noticeLoss(now);
        // A reused address times out until its router has learned the new holder's MAC address.
        boolean isNewlyBlocked = failure != null
                && failure.obstacle() == Obstacle.TCP_BLOCKED
                && now - failingSince < RECENTLY.toNanos();
        boolean isTransient = isNewlyBlocked || (lostAt != null && now - lostAt < RECENTLY.toNanos());
        return failure == null
                ? new Answer.Unserved(Obstacle.SILENT, "it has not answered yet", isTransient)
                : new Answer.Unserved(failure.obstacle(), failure.detail(), isTransient);
    }

    private void update(String workload, long now) {
        wantedAt = now;
        noticeLoss(now);
        if (!workload.equals(expected)) {
            expected = workload;
            isBarred = session != null && !session.peer().workload().id().equals(workload);
            failure = null;
            lostAt = null;
            missingSince.clear();
            servedPorts.clear();
        }
    }

    private void noticeLoss(long now) {
        if (session != null && !session.isOpen()) {
            lostAt = isBarred ? null : now;
            session = null;
            failure = null;
            missingSince.clear();
        }
    }

    private boolean isUsable(long now) {
        return session != null && session.isOpen() && !isBarred && !session.isOlderThan(MAX_AGE, now);
    }

    private void dial(boolean isUrgent, long now) {
        if (attempt == null && dialer.dial(isUrgent)) {
            attempt = new Pending(PATIENCE);
            attemptedAt = now;
        }
    }

    /** Returns the session, if there is one, whether or not it takes new connections. */
    synchronized Optional<Session> session() {
        return Optional.ofNullable(session).filter(Session::isOpen);
    }

    /** Takes a new session, and returns the one that it replaces. */
    synchronized Optional<Session> onSuccess(Session opened, long now) {
        Optional<Session> replaced = Optional.ofNullable(session);
        session = opened;
        isBarred = false;
        failure = null;
        lostAt = null;
        endAttempt(now);
        return replaced;
    }

    synchronized void onFailure(Obstacle obstacle, String detail, long now) {
        noticeLoss(now);
        if (failure == null) {
            failingSince = now;
        }
        failure = new Answer.Unserved(obstacle, detail, false);
        isBarred |= obstacle != Obstacle.SILENT && obstacle != Obstacle.FAILED;
        endAttempt(now);
    }

    private void endAttempt(long now) {
        attemptedAt = now;
        if (attempt != null) {
            attempt.complete();
            attempt = null;
        }
    }

    /** Renews the session if that is due. Returns false if this destination is no longer needed. */
    synchronized boolean tick(long now, BooleanSupplier isCalling) {
        noticeLoss(now);
        if (attempt != null || now - attemptedAt < RENEWAL.toNanos()) {
            return true;
        }
        if (now - wantedAt > IDLE.toNanos() && !isCalling.getAsBoolean()) {
            return false;
        }
        if (session != null) {
            dial(false, now);
        }
        return true;
    }
}
