package io.dunlin.lb;

import io.dunlin.lb.internal.AvoidedPort;
import java.util.ArrayList;
import java.util.List;

/**
 * What this node has learned about a backend from TCP handshakes: how quickly it answers, and on which ports it fails.
 * Thread-safe. While no port fails, the data path takes no lock here.
 */
final class BackendHistory {
    private static final long MILLISECOND = 1_000_000;

    /** The connection attempt delay that RFC 8305 section 5 recommends. */
    private static final long MIN_TIMEOUT = 250 * MILLISECOND;

    /** The limit keeps one late answer, such as after a pause, from exhausting the next client's connect timeout. */
    private static final long MAX_TIMEOUT = 1000 * MILLISECOND;

    /** A client retransmits its SYN after a second, so a single lost packet is not taken for a failure. */
    private static final long SILENCE = 1500 * MILLISECOND;

    private static final long TRIAL_INTERVAL = 1000 * MILLISECOND;
    private static final long AVOIDANCE = 10_000 * MILLISECOND;
    private static final int MAX_PORTS = 8;
    private static final int NONE = -1;
    private static final long NEVER = Long.MIN_VALUE;

    private static final class Failure {
        int port;
        boolean isRefused;
        long failedAt;
        long trialAt;
    }

    /** The first {@link #failing} elements are in use, and the others await reuse. Guarded by this. */
    private final List<Failure> failures = new ArrayList<>();

    private volatile int failing;

    /** The duration of the last handshake. The first one may have to wait for a key or a path. */
    private volatile long roundTrip = 125 * MILLISECOND;

    private volatile long heardAt = NEVER;
    private volatile long acceptedAt;
    private volatile int acceptedPort = NONE;

    /** Returns how long a SYN waits for this backend before it is also sent to another one. */
    long patienceNanos() {
        return Math.min(MIN_TIMEOUT + 2 * roundTrip, MAX_TIMEOUT);
    }

    /** Returns after how long an unanswered SYN counts as a failure. */
    long silenceNanos() {
        return SILENCE + roundTrip;
    }

    /** Records a packet from a backend that is not known to be healthy. */
    void heard(long now) {
        heardAt = now;
    }

    boolean isHeardSince(long time) {
        long last = heardAt;
        return last != NEVER && last - time >= 0;
    }

    void accepted(int port, long sentAt, long now) {
        roundTrip = Math.min(Math.max(0, now - sentAt), MAX_TIMEOUT); // Each worker reads the clock once for a batch.
        acceptedAt = now;
        acceptedPort = port;
        forgive(port);
    }

    /** Starts or prolongs the avoidance of a port, unless it has accepted a connection since the SYN was sent. */
    synchronized void failed(int port, boolean isRefused, long sentAt, long now) {
        if (acceptedPort == port && acceptedAt - sentAt > 0) {
            return;
        }
        expire(now);
        int index = indexOf(port);
        if (index == NONE) {
            index = Math.min(failing, MAX_PORTS - 1);
            if (index == failures.size()) {
                failures.add(new Failure());
            }
            failures.get(index).trialAt = now + TRIAL_INTERVAL;
            failing = index + 1;
        }
        Failure failure = failures.get(index);
        failure.port = port;
        failure.isRefused = isRefused;
        failure.failedAt = now;
    }

    /** Ends the avoidance of a port. */
    void forgive(int port) {
        if (failing > 0) {
            synchronized (this) {
                int index = indexOf(port);
                if (index != NONE) {
                    remove(index);
                }
            }
        }
    }

    boolean isAvoided(int port, long now) {
        if (failing == 0) {
            return false;
        }
        synchronized (this) {
            expire(now);
            return indexOf(port) != NONE;
        }
    }

    /** Returns whether the caller's connection is the one that tries an avoided port again in this interval. */
    synchronized boolean claimTrial(int port, long now) {
        int index = indexOf(port);
        if (index == NONE || now - failures.get(index).trialAt < 0) {
            return false;
        }
        failures.get(index).trialAt = now + TRIAL_INTERVAL;
        return true;
    }

    synchronized List<AvoidedPort> avoided(long now) {
        expire(now);
        return failures.stream()
                .limit(failing)
                .map(failure -> new AvoidedPort(failure.port, failure.isRefused))
                .toList();
    }

    private int indexOf(int port) {
        for (int i = 0; i < failing; i++) {
            if (failures.get(i).port == port) {
                return i;
            }
        }
        return NONE;
    }

    private void expire(long now) {
        for (int i = failing - 1; i >= 0; i--) {
            if (now - failures.get(i).failedAt >= AVOIDANCE) {
                remove(i);
            }
        }
    }

    private void remove(int index) {
        int last = failing - 1;
        failures.add(failures.remove(index));
        failing = last;
    }
}
