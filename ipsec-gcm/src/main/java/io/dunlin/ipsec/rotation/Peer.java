package io.dunlin.ipsec.rotation;

import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.rotation.RotationMessage.Offer;
import io.dunlin.ipsec.rotation.RotationMessage.Status;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The key rotation state for one other node: the status last received from it, and the status sent to it. */
final class Peer {
    private final String name;

    private boolean isAlive;

    // ---- received from the peer

    @Nullable
    private Incarnation incarnation;

    /**
     * Another boot ID that has used the peer's name: either a new incarnation, or an old one whose messages were
     * delayed.
     */
    @Nullable
    private BootId claimant;

    private long claimantNumber;
    private long provenFrom;
    private long peerNumber;

    @Nullable
    private KeyId newest;

    @Nullable
    private KeyId sendsBy;

    private List<Offer> offers = List.of();
    private boolean wantsRotation;

    // ---- sent to the peer

    @Nullable
    private Advertisement advertisement;

    private long number;
    private long acknowledged;
    private long confirmedFrom;
    private long sentNanos;
    private boolean isUrgent;

    @Nullable
    private KeyId chosen;

    // ---- the peer's entries in the association table

    @Nullable
    private Incarnation tableIncarnation;

    @Nullable
    private OutboundSa outboundSa;

    /** The state advertised to a peer, which is repeated in every status until it changes. */
    record Advertisement(
            @Nullable BootId to,
            boolean wantsRotation,
            @Nullable KeyId newest,
            @Nullable KeyId sendsBy,
            List<Offer> offers) {}

    /** @param number the value from which the sequence numbers of statuses sent to the peer continue */
    Peer(String name, long number) {
        this.name = name;
        this.number = number;
    }

    long number() {
        return number;
    }

    String name() {
        return name;
    }

    /** Returns the peer's incarnation, or null until a status has been received. */
    @Nullable
    Incarnation incarnation() {
        return incarnation;
    }

    /** Returns whether the peer is alive and has sent a status. A rotation waits only for such peers. */
    boolean isParticipating() {
        return isAlive && incarnation != null;
    }

    boolean isAlive() {
        return isAlive;
    }

    @Nullable
    KeyId newest() {
        return newest;
    }

    boolean wantsRotation() {
        return wantsRotation;
    }

    void setAlive(boolean alive) {
        if (alive && !isAlive) {
            requireConfirmation();
        }
        isAlive = alive;
    }

    /**
     * Suspends traffic to the peer until it acknowledges a new status, confirming that its offers are still valid. Used
     * after either side was unreachable or paused.
     */
    void requireConfirmation() {
        confirmedFrom = ++number;
        isUrgent = true;
    }

    boolean isConfirmed() {
        return acknowledged >= confirmedFrom;
    }

    // ------------------------------------------------------------------ received statuses

    /**
     * Applies a received status. Returns false if it is outdated, or comes from an unverified incarnation, which then
     * becomes the {@link #claimant}.
     */
    boolean apply(Status status, BootId ownBoot) {
        if (incarnation == null || isProven(status, ownBoot)) {
            adoptIncarnation(status.from());
        } else if (!incarnation.boot().equals(status.from())) {
            claim(status.from());
            claimantNumber = status.number();
            return false;
        } else if (status.number() < peerNumber) {
            return false;
        }
        peerNumber = status.number();
        newest = status.newest();
        wantsRotation = status.wantsRotation();
        if (ownBoot.equals(status.to())) {
            // Cap at the last number sent, so that an invented number cannot acknowledge future statuses.
            acknowledged = Math.max(acknowledged, Math.min(status.seen(), number));
            offers = status.offers();
            sendsBy = status.sendsBy();
        }
        return true;
    }

    private void adoptIncarnation(BootId boot) {
        incarnation = new Incarnation(name, boot);
        claimant = null;
        resetNegotiation();
    }

    private void claim(BootId boot) {
        if (!boot.equals(claimant)) {
            claimant = boot;
            provenFrom = ++number;
        }
    }

    /**
     * Returns whether the claimant acknowledged a status sent after its claim, which only a live incarnation can do.
     */
    private boolean isProven(Status status, BootId ownBoot) {
        return status.from().equals(claimant)
                && ownBoot.equals(status.to())
                && status.seen() >= provenFrom
                && status.seen() <= number;
    }

    /** Returns the unverified boot ID that claims to be this peer, or null if there is none. */
    @Nullable
    BootId claimant() {
        return claimant;
    }

    /** Returns the status that a claimant must acknowledge to prove that it is alive. */
    Status challenge(BootId ownBoot, BootId claims) {
        return new Status(ownBoot, claims, number, claimantNumber, true, false, null, null, List.of());
    }

    /** Discards the negotiated state, because one of the two nodes has a new incarnation. */
    void resetNegotiation() {
        offers = List.of();
        sendsBy = null;
        chosen = null;
        advertisement = null;
        requireConfirmation();
    }

    @Nullable
    Spi offered(KeyId key) {
        for (Offer offer : offers) {
            if (offer.key().equals(key)) {
                return offer.spi();
            }
        }
        return null;
    }

    /** Returns whether the peer may still send with a key that was offered to it. */
    boolean maySendWith(KeyId key) {
        return sendsBy == null || !sendsBy.isAfter(key);
    }

    boolean sendsBy(KeyId key) {
        return key.equals(sendsBy);
    }

    // ------------------------------------------------------------------ sent statuses

    /**
     * Selects the key for sending to the peer: the current key if the peer offers it, otherwise the newest that it
     * offers. A key older than the last selection is never chosen, because the peer may have stopped accepting it.
     * Returns null if no key qualifies.
     */
    @Nullable
    KeyId choose(KeyRing ring) {
        KeyId best = null;
        for (RingKey key : ring.keys()) {
            boolean isPossible = offered(key.id()) != null && (chosen == null || !chosen.isAfter(key.id()));
            boolean isBetter = best == null || !best.equals(ring.current());
            if (isPossible && isBetter) {
                best = key.id();
            }
        }
        if (best != null) {
            chosen = best;
        }
        return best;
    }

    /**
     * Returns whether the peer acknowledges a status that this incarnation has not sent yet, which means that this
     * machine was restored from a snapshot.
     */
    boolean acknowledgesUnsentStatus(Status status, BootId ownBoot) {
        return incarnation != null
                && incarnation.boot().equals(status.from())
                && ownBoot.equals(status.to())
                && status.seen() > number;
    }

    /** Schedules a status that the peer must acknowledge, even though nothing has changed. */
    void requestAck() {
        number++;
        isUrgent = true;
    }

    /** Schedules the reply that the peer requested. */
    void scheduleReply() {
        isUrgent = true;
    }

    /**
     * Records the peer's incarnation and outbound association, and returns whether either changed, so that the table
     * must be rebuilt.
     */
    boolean updateTableEntry(@Nullable OutboundSa by) {
        boolean isNew = !Objects.equals(incarnation, tableIncarnation) || by != outboundSa;
        tableIncarnation = incarnation;
        outboundSa = by;
        return isNew;
    }

    /** Sets the advertised state and returns whether it changed. */
    boolean setAdvertisement(Advertisement next) {
        if (next.equals(advertisement)) {
            return false;
        }
        advertisement = next;
        number++;
        isUrgent = true;
        return true;
    }

    /** Returns whether a status must be sent or retransmitted. */
    boolean isDue(long nowNanos, long retryNanos) {
        return isUrgent || acknowledged < number && nowNanos - sentNanos >= retryNanos;
    }

    Status nextStatus(BootId ownBoot, Advertisement advertisement, long nowNanos) {
        sentNanos = nowNanos;
        isUrgent = false;
        return new Status(
                ownBoot,
                advertisement.to(),
                number,
                peerNumber,
                acknowledged < number,
                advertisement.wantsRotation(),
                advertisement.newest(),
                advertisement.sendsBy(),
                advertisement.offers());
    }
}
