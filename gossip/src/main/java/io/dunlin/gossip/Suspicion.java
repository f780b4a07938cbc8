package io.dunlin.gossip;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Computes how long a member stays suspect before it is declared dead, using Lifeguard's dynamic suspicion timeout. The
 * timeout starts at a multiple of the plain SWIM timeout, because a single reporting member may itself be partitioned.
 * It decreases logarithmically as other members confirm the suspicion, and reaches the SWIM timeout at {@code k}
 * confirmations.
 */
final class Suspicion {
    private final int k;
    private final long minNanos;
    private final long maxNanos;
    private final long startNanos;
    private boolean isHastened;
    /** The names of the members that reported this suspicion. The first report does not count as a confirmation. */
    private final Set<String> accusers = new HashSet<>();

    /**
     * Starts a suspicion.
     *
     * @param accuser the name of the member that first reported the suspicion
     * @param members the number of alive or suspect members
     */
    Suspicion(Profile profile, String accuser, int members, long nowNanos) {
        int confirmations = profile.suspicionMult() - 2;
        // Expect no confirmations if the cluster is too small to provide them.
        this.k = members - 2 < confirmations ? 0 : Math.max(0, confirmations);
        this.minNanos = minimum(profile.probeInterval(), profile.suspicionMult(), members);
        this.maxNanos = k == 0 ? minNanos : minNanos * profile.suspicionMaxTimeoutMult();
        this.startNanos = nowNanos;
        accusers.add(accuser);
    }

    /**
     * Returns the minimum suspicion timeout, as defined by SWIM, in nanoseconds. It is long enough for gossip to carry
     * the suspect message to the suspected member and the refutation back.
     */
    static long minimum(Duration probeInterval, int suspicionMult, int members) {
        return (long) (suspicionMult * Math.max(1, StrictMath.log10(Math.max(1, members))) * probeInterval.toNanos());
    }

    /**
     * Records that {@code accuser} also suspects the member. Returns whether this is a new confirmation, which must be
     * relayed.
     */
    boolean confirm(String accuser) {
        return confirmations() < k && accusers.add(accuser);
    }

    /** Returns the time by which a member that is running normally has refuted the suspicion, in nanoseconds. */
    long refutedByNanos() {
        return startNanos + minNanos / 2;
    }

    /** Moves the deadline to {@link #refutedByNanos}. Returns true the first time. */
    boolean hasten() {
        boolean isFirst = !isHastened;
        isHastened = true;
        return isFirst;
    }

    int confirmations() {
        return accusers.size() - 1;
    }

    /** Returns the time at which the member will be declared dead, in nanoseconds, given the confirmations so far. */
    long deadlineNanos() {
        if (isHastened) {
            return refutedByNanos();
        }
        if (k == 0) {
            return startNanos + minNanos;
        }
        double share = StrictMath.log(confirmations() + 1) / StrictMath.log(k + 1);
        return startNanos + Math.max(minNanos, (long) (maxNanos - share * (maxNanos - minNanos)));
    }
}
