package io.dunlin.kubernetes.pairs;

import io.dunlin.kubernetes.pairs.Answer.Obstacle;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to dial one address, and which evidence is recent enough to decide a connection. It does not block, and does
 * no I/O except to ask a session for an offer. Thread-safe.
 *
 * <ol>
 *   <li>The first connection waits for a session.
 *   <li>The session is replaced every 20 seconds. That rotates its keys, and shows that the network and the peer's key
 *       still admit this workload. A peer that is merely silent keeps its session, as its connections would keep waiting.
 *   <li>A refusal, and a port that the peer does not offer, are quick answers that change while a program starts. Each
 *       connection therefore asks again.
 *   <li>A port that the peer offers also needs a recent {@link PortProof}.
 *   <li>Other failures take time to find, so the address is dialed in the background for as long as it is in use, and
 *       connections take the latest result. A result that has not been renewed expires.
 *   <li>Silence is no answer unless it lasts, because the peer may be paused or short of CPU time.
 * </ol>
 */
final class Destination {
    static final Duration RENEWAL = Duration.ofSeconds(20);
    static final Duration RETRY = Duration.ofSeconds(2);
    static final Duration IDLE = Duration.ofMinutes(5);

    /** How long silence, lost datagrams or a missing port may be due to a pause or a slow start. */
    static final Duration SLOWNESS = Duration.ofMinutes(1);

    /** How long a quick answer is valid. A peer takes longer from opening its pairing port to opening its program's. */
    static final Duration QUICK_LIFETIME = Duration.ofMillis(10);

    /** How long any other failure is valid, unless the next attempt has begun by then. */
    static final Duration FAILURE_LIFETIME = Duration.ofSeconds(5);

    /** How long a healthy peer takes to answer. */
    static final Duration PROMPTLY = Duration.ofMillis(300);

    /** A session that could not be renewed is given up well before the peer stops admitting it. */
    static final Duration MAX_AGE = Duration.ofMinutes(2);

    /** How long a failure counts as transient, which covers the lag of the platform's list and of neighbor caches. */
    private static final Duration RECENTLY = Duration.ofSeconds(30);

    private static final int MAX_MISSING_PORTS = 64;

    private String expected;
    private @Nullable Session session;

    /** Whether the latest attempt has shown that the session must take no new connections. */
    private boolean isBarred;

    private boolean isDialing;
    private long dialedAt;
    private Answer.@Nullable Unserved failure;
    private long failingSince;

    /** When the attempt that has failed began. */
    private long failureDialedAt;

    /** When the latest attempt ended. */
    private long attemptedAt;

    private @Nullable Pending question;
    private long askedAt;

    /** When the latest question that has been answered was asked. */
    private @Nullable Long offerAskedAt;

    private long wantedAt;
    private @Nullable Long lostAt;
    private final Map<Integer, Long> missingSince = new HashMap<>();
    private final Set<Integer> servedPorts = new HashSet<>();
    private final WaitingTimes waitingTimes = new WaitingTimes();

    /** The proofs for the process that has the session, by port. They outlast its renewals. */
    private final Map<Integer, PortProof> proofs = new HashMap<>();

    /** Starts an attempt, which must end with {@link #onSuccess}, {@link #onFailure} or {@link #endAttempt}. */
    interface Dialer {
        /** Returns false if the attempt has to wait for others, which never happens to an urgent one. */
        boolean dial(boolean isUrgent);
    }

    /** Starts an attempt to prove this workload's access to a port. */
    interface Prover {
        void start(Session session, int port, PortProof proof);
    }

    private final Dialer dialer;
    private final Prover prover;

    Destination(String expected, long now, Dialer dialer, Prover prover) {
        this.prover = prover;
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

    /**
     * Returns the answer for a connection, and asks the peer if what is known is too old for it.
     *
     * @param since when the connection began
     */
    synchronized Answer ask(String workload, int port, long since, long now) {
        update(workload, now);
        return waitingTimes.track(port, answer(workload, port, since, now), now);
    }

    private Answer answer(String workload, int port, long since, long now) {
        Session current = session;
        if (current != null && isUsable(now)) {
            return askSession(current, port, since, now);
        }
        Answer.Unserved latest = failure;
        if (latest != null && isConclusive(latest.obstacle(), since, now)) {
            want(workload, now);
            return peek(port, now);
        }
        dial(true, now);
        boolean isKnownToFail = latest != null && latest.obstacle() != Obstacle.NO_AGENT;
        return new Answer.Waiting(isKnownToFail || now - dialedAt > PROMPTLY.toNanos());
    }

    private boolean isConclusive(Obstacle obstacle, long since, long now) {
        if (obstacle == Obstacle.NO_AGENT) {
            return since - failureDialedAt <= QUICK_LIFETIME.toNanos();
        }
        return (obstacle != Obstacle.SILENT || hasLasted(now))
                && (isDialing ? dialedAt : now) - attemptedAt <= FAILURE_LIFETIME.toNanos();
    }

    private boolean hasLasted(long now) {
        return now - failingSince >= SLOWNESS.toNanos();
    }

    private Answer askSession(Session current, int port, long since, long now) {
        if (question != null && question.isComplete()) {
            question = null;
            offerAskedAt = askedAt;
        }
        Answer known = offerOf(current, port);
        if (known instanceof Answer.Served) {
            return proofs.computeIfAbsent(port, _ -> new PortProof(proof -> prove(port, proof)))
                    .ask(since, now)
                    .orElse(known);
        }
        if (offerAskedAt != null && since - offerAskedAt <= QUICK_LIFETIME.toNanos()) {
            return known;
        }
        if (question == null) {
            question = current.ask(port, SessionLoop.HANDSHAKE_TIMEOUT);
            askedAt = now;
        }
        if (missingSince.size() < MAX_MISSING_PORTS) {
            missingSince.putIfAbsent(port, now);
        }
        // Another program of the peer probably has the port, and its clients must not wait for the JVM's pauses.
        Long missing = missingSince.get(port);
        boolean isSettled = missing == null || now - missing >= SLOWNESS.toNanos();
        boolean isOverdue = now - askedAt > PROMPTLY.toNanos();
        return isSettled && isOverdue ? known : new Answer.Waiting(isOverdue);
    }

    /** Returns what is known, however old it is. */
    synchronized Answer peek(int port, long now) {
        Session current = session;
        if (current != null && isUsable(now)) {
            Answer offered = offerOf(current, port);
            PortProof proof = proofs.get(port);
            return proof == null ? offered : proof.diversion().orElse(offered);
        }
        noticeLoss(now);
        if (failure == null) {
            return new Answer.Waiting(false);
        }
        // A reused address times out until its router has learned the new holder's MAC address.
        boolean isNewlyBlocked = failure.obstacle() == Obstacle.TCP_BLOCKED && now - failingSince < RECENTLY.toNanos();
        boolean isTransient = isNewlyBlocked || (lostAt != null && now - lostAt < RECENTLY.toNanos());
        return new Answer.Unserved(failure.obstacle(), failure.detail(), isTransient);
    }

    private Answer offerOf(Session current, int port) {
        Message.Offer offer = current.offer();
        if (offer.ports().contains(port)) {
            servedPorts.add(port);
            missingSince.remove(port);
            return new Answer.Served(current.peer().workload().id(), offer.isDraining());
        }
        boolean isTransient = offer.isDraining() || servedPorts.contains(port);
        return new Answer.Unserved(Obstacle.OTHER_PORT, "its JVM does not listen on port " + port, isTransient);
    }

    private void prove(int port, PortProof proof) {
        prover.start(Objects.requireNonNull(session), port, proof);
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
            waitingTimes.clear();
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
        if (!isDialing && dialer.dial(isUrgent)) {
            isDialing = true;
            dialedAt = now;
        }
    }

    /** Returns the session, if there is one, whether or not it takes new connections. */
    synchronized Optional<Session> session() {
        return Optional.ofNullable(session).filter(Session::isOpen);
    }

    /** Takes a new session, and returns the one that it replaces. */
    synchronized Optional<Session> onSuccess(Session opened, long now) {
        Optional<Session> replaced = Optional.ofNullable(session);
        if (session == null || session.peer().boot() != opened.peer().boot()) {
            proofs.clear();
        }
        session = opened;
        isBarred = false;
        failure = null;
        lostAt = null;
        endAttempt(now);
        return replaced;
    }

    synchronized void onFailure(Obstacle obstacle, String detail, long now) {
        noticeLoss(now);
        // A refusal only says that the peer has not started, which may take any time.
        if (failure == null || (failure.obstacle() == Obstacle.NO_AGENT && obstacle != Obstacle.NO_AGENT)) {
            failingSince = now;
        }
        failure = new Answer.Unserved(obstacle, detail, false);
        failureDialedAt = dialedAt;
        isBarred |= switch (obstacle) {
            case SILENT, FAILED -> false;
            case UDP_BLOCKED -> hasLasted(now);
            case NO_AGENT, TCP_BLOCKED, WRONG_KEY, OTHER_PORT, PORT_BLOCKED, PORT_REFUSED -> true;
        };
        endAttempt(now);
    }

    /** Allows the next attempt. It allocates nothing, so that it also works with a full heap. */
    synchronized void endAttempt(long now) {
        attemptedAt = now;
        isDialing = false;
    }

    /** Renews the session or the failure if that is due. Returns false if this destination is no longer needed. */
    synchronized boolean tick(long now, BooleanSupplier isCalling) {
        noticeLoss(now);
        proofs.values().removeIf(proof -> proof.isExpired(now));
        boolean isFailing = failure != null && failure.obstacle() != Obstacle.NO_AGENT && !isUsable(now);
        if (isDialing || now - attemptedAt < (isFailing ? RETRY : RENEWAL).toNanos()) {
            return true;
        }
        if (now - wantedAt > IDLE.toNanos() && !isCalling.getAsBoolean()) {
            return false;
        }
        if (session != null || isFailing) {
            dial(false, now);
        }
        return true;
    }
}
