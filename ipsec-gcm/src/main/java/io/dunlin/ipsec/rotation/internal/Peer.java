package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Offer;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Status;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The key rotation protocol state for one remote node: the last status message received from that node, and the last
 * one sent to it.
 */
final class Peer {
    /**
     * The retransmission delay while two nodes have no keys yet. A joining node's first messages are often lost, because
     * the peer or the route to it is not known yet, and its traffic waits for them.
     */
    private static final long QUICK_RETRY_NANOS = 200_000_000;

    /** The number of quick retransmissions, after which the configured interval applies. */
    private static final int QUICK_RETRIES = 6;

    /** The highest sequence number to which an acknowledgment may move this node's own, so that it cannot overflow. */
    private static final long MAX_SKIP = 1L << 62;

    private final String name;
    private final PairKeys pairKeys;
    private final ExchangeInbox inbox = new ExchangeInbox();

    private final Channel channel = new Channel();

    private boolean isAlive;

    /** The association on which the peer was sending when it was declared failed, or null. */
    @Nullable
    private InboundSa inboundAtFailure;

    private long receivedAtFailure;

    // ---- received from the peer

    @Nullable
    private Incarnation incarnation;

    /**
     * An unverified boot ID seen in a status message from this peer, or null. It means either that the peer has
     * restarted, or that a delayed message from before a restart has arrived.
     */
    @Nullable
    private BootId unverifiedBootId;

    private long unverifiedSequence;
    private long challengeSequence;
    private long peerSequence;

    @Nullable
    private KeyId newest;

    @Nullable
    private KeyId sendingKey;

    private List<Offer> offers = List.of();
    private boolean wantsRotation;

    // ---- sent to the peer

    @Nullable
    private Advertisement advertisement;

    private long sequence;
    private long skipped;
    private long acknowledged;
    private long confirmedFrom;
    private long suspendedUntil;
    private long sentNanos;
    private int transmissions;
    private boolean isUrgent;
    private boolean isPolled;

    /** Whether {@link #checkForRollback} is waiting for the peer's status. */
    private boolean isChecking;

    /** The newest key whose ESP sequence numbers this node may have used before a rollback, or null. */
    @Nullable
    private KeyId lastSuspectKey;

    @Nullable
    private BootId witnessBootId;

    @Nullable
    private KeyId selectedKey;

    // ---- the peer's entries in the security association table

    @Nullable
    private Incarnation tableIncarnation;

    @Nullable
    private OutboundSa outboundSa;

    /**
     * The key rotation state that this node advertises to a peer. It is repeated in every status message until it
     * changes.
     */
    record Advertisement(
            @Nullable BootId to,
            boolean wantsRotation,
            @Nullable KeyId newest,
            @Nullable KeyId sendingKey,
            List<Offer> offers) {}

    /**
     * Creates the state for a peer that has not sent any message yet.
     *
     * @param sequence the initial sequence number for status messages sent to the peer
     */
    Peer(String name, long sequence, PairKeys pairKeys) {
        this.name = name;
        this.sequence = sequence;
        this.pairKeys = pairKeys;
    }

    ExchangeInbox inbox() {
        return inbox;
    }

    Channel channel() {
        return channel;
    }

    /** Returns the last sequence number, without the numbers that were skipped on the peer's word. */
    long sequence() {
        return sequence - skipped;
    }

    /** Returns how often the latest status message has been transmitted. */
    int transmissions() {
        return transmissions;
    }

    String name() {
        return name;
    }

    /** Returns the peer's name and current boot ID, or null if no status message has been received from it. */
    @Nullable
    Incarnation incarnation() {
        return incarnation;
    }

    /** Returns whether the peer is alive and has sent a status message. A key rotation waits only for such peers. */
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
            // Traffic has continued during the failure. Suspending it now would cut off a busy peer, which gossip keeps
            // losing and finding faster than it can answer.
            requestAck();
            confirmedFrom = sequence;
            inboundAtFailure = null;
        }
        isAlive = alive;
    }

    /** Starts to watch whether the packets of a failed peer keep arriving, unless that is being watched already. */
    void watchInbound(@Nullable InboundSa sa) {
        if (inboundAtFailure == null && sa != null) {
            inboundAtFailure = sa;
            receivedAtFailure = sa.highestReceived();
        }
    }

    boolean hasSentSinceFailure() {
        return inboundAtFailure != null && inboundAtFailure.highestReceived() != receivedAtFailure;
    }

    /**
     * Suspends encrypted traffic to the peer until the peer acknowledges a new status message. The acknowledgement
     * confirms that the peer's advertised SPIs are still valid. Called after this node was paused, or either has restarted.
     */
    void requireConfirmation() {
        confirmedFrom = ++sequence;
        suspendedUntil = sequence;
        isUrgent = true;
    }

    boolean isSuspended() {
        return acknowledged < suspendedUntil;
    }

    /** Returns whether the peer has answered since either node was last unreachable, paused or restarted. */
    boolean isConfirmed() {
        return acknowledged >= confirmedFrom;
    }

    // ------------------------------------------------------------------ received status messages

    /**
     * Applies a status message received from the peer. Returns false if the message is stale or has an unverified boot
     * ID. Such a boot ID is saved in {@link #unverifiedBootId}, so that the peer can be asked to confirm it.
     */
    boolean apply(Status status, BootId ownBoot) {
        if (incarnation == null || isVerified(status, ownBoot)) {
            adoptIncarnation(status.from());
        } else if (!incarnation.boot().equals(status.from())) {
            claim(status.from());
            unverifiedSequence = status.number();
            return false;
        } else if (status.number() < peerSequence) {
            return false;
        }
        peerSequence = status.number();
        newest = status.newest();
        wantsRotation = status.wantsRotation();
        if (ownBoot.equals(status.to())) {
            // Cap the acknowledgement at the last sequence number sent, so that a bogus value cannot acknowledge future
            // messages.
            acknowledged = Math.max(acknowledged, Math.min(status.seen(), sequence));
            offers = status.offers();
            sendingKey = status.sendsBy();
            finishCheck();
        }
        return true;
    }

    private void adoptIncarnation(BootId boot) {
        incarnation = new Incarnation(name, boot);
        unverifiedBootId = null;
        inbox.setRejected(false);
        // A run of the peer that this node has forgotten in a rollback reports it before it is adopted.
        KeyId suspect = boot.equals(witnessBootId) ? lastSuspectKey : null;
        resetNegotiation();
        lastSuspectKey = suspect;
    }

    private void claim(BootId boot) {
        if (!boot.equals(unverifiedBootId)) {
            unverifiedBootId = boot;
            challengeSequence = ++sequence;
        }
    }

    /**
     * Returns whether a status message proves that the peer's new boot ID is current. To do so, it must acknowledge a
     * message that this node sent after first seeing that boot ID. This rules out a delayed message from an earlier run
     * of the peer.
     */
    private boolean isVerified(Status status, BootId ownBoot) {
        return status.from().equals(unverifiedBootId)
                && ownBoot.equals(status.to())
                && status.seen() >= challengeSequence
                && status.seen() <= sequence;
    }

    /** Returns the unverified boot ID most recently received from this peer, or null if there is none. */
    @Nullable
    BootId unverifiedBootId() {
        return unverifiedBootId;
    }

    /**
     * Returns a challenge for an unverified boot ID: a status message that the peer must acknowledge to prove that the
     * boot ID is current.
     */
    Status challenge(BootId ownBoot, BootId claims) {
        // A challenge overwrites this node's state at the peer, so acknowledging it must not end the retransmissions.
        return new Status(ownBoot, claims, sequence++, unverifiedSequence, true, false, null, null, List.of());
    }

    /** Discards the negotiated keys and SPIs, because this node or the peer has a new boot ID. */
    void resetNegotiation() {
        offers = List.of();
        sendingKey = null;
        selectedKey = null;
        lastSuspectKey = null;
        advertisement = null;
        requireConfirmation();
    }

    /** Returns the SPI that the peer has offered for a key, or null if either node cannot use that key for the other. */
    @Nullable
    Spi offered(KeyId key) {
        for (Offer offer : offers) {
            if (offer.key().equals(key) && incarnation != null && pairKeys.protection(key, incarnation) != null) {
                return offer.spi();
            }
        }
        return null;
    }

    /**
     * Returns whether the peer may still be encrypting with the given key, that is, it has not reported switching to a
     * newer key.
     */
    boolean maySendWith(KeyId key) {
        return sendingKey == null || !sendingKey.isAfter(key);
    }

    boolean sendingKey(KeyId key) {
        return key.equals(sendingKey);
    }

    // ------------------------------------------------------------------ pair keys

    /** Returns the key from which the associations with the peer are derived, or null if there must be none yet. */
    @Nullable
    RingKey keyFor(RingKey clusterKey) {
        return incarnation == null ? null : pairKeys.keyFor(clusterKey, incarnation);
    }

    /** Returns whether there is an outbound security association for the peer. */
    boolean canSend() {
        return outboundSa != null;
    }

    /** Returns whether the outbound security association is derived from a key, which the peer must thus have offered. */
    boolean canSendWith(KeyId key) {
        return canSend() && key.equals(selectedKey);
    }

    /** Returns how the key that was last selected for sending is protected, or null if it cannot be used. */
    @Nullable
    KeyProtection protection() {
        return incarnation != null && selectedKey != null ? pairKeys.protection(selectedKey, incarnation) : null;
    }

    /** Returns whether the peer is refused its newest key, because it could not be authenticated. */
    boolean isUnauthenticated() {
        return inbox.isRejected()
                || channel.isRejected() && !canSend()
                || incarnation != null
                        && newest != null
                        && !canSendWith(newest)
                        && pairKeys.isRefused(newest, incarnation);
    }

    // ------------------------------------------------------------------ sent status messages

    /**
     * Selects the cluster key for traffic to the peer. The current key is preferred; if the peer does not accept it,
     * the newest key that the peer accepts is used. The selection never reverts to an older key, because the peer may
     * have retired that key. Returns null if no key qualifies.
     */
    @Nullable
    KeyId selectKey(KeyRing ring) {
        KeyId best = null;
        for (RingKey key : ring.keys()) {
            boolean isPossible = offered(key.id()) != null && (selectedKey == null || !selectedKey.isAfter(key.id()));
            boolean isBetter = best == null || !best.equals(ring.current());
            if (isPossible && isBetter) {
                best = key.id();
            }
        }
        if (best != null) {
            selectedKey = best;
            if (lastSuspectKey != null && best.isAfter(lastSuspectKey)) {
                lastSuspectKey = null;
            }
        }
        return best;
    }

    /**
     * Returns whether the peer acknowledges a sequence number that this node has not sent yet. That indicates that this
     * machine was restored from a snapshot.
     */
    boolean acknowledgesUnsentStatus(Status status, BootId ownBoot) {
        return incarnation != null && ownBoot.equals(status.to()) && status.seen() > sequence;
    }

    /**
     * Acts on a status that {@linkplain #acknowledgesUnsentStatus reports a rollback}: stops sending with any key that
     * either node has now, and continues after the acknowledged number, because the peer ignores lower ones.
     */
    void suspectRollback(Status status, KeyRing ring) {
        lastSuspectKey = ring.isBehind(status.newest()) ? status.newest() : ring.newest();
        witnessBootId = status.from();
        if (status.seen() < MAX_SKIP) {
            skipped += status.seen() - sequence;
            sequence = status.seen();
        }
        requireConfirmation();
    }

    boolean isRollbackWitness() {
        return lastSuspectKey != null;
    }

    @Nullable
    KeyId lastSuspectKey() {
        return lastSuspectKey;
    }

    /** Asks for the peer's acknowledgment without using a new sequence number, which could hide a rollback. */
    void poll() {
        isPolled = true;
        isUrgent = true;
    }

    /**
     * Asks which sequence number the peer has seen, and after its answer sends it a new one, which a later check can find.
     * In the other order, a restored node would repeat the number, and the peer's answer would look right.
     */
    void checkForRollback() {
        isChecking = true;
        isUrgent = true;
    }

    private void finishCheck() {
        if (isChecking && acknowledged >= sequence) {
            acknowledged = ++sequence; // The peer already has this state, so the message needs no acknowledgment.
            isUrgent = true;
        }
        isChecking = false;
    }

    /** Schedules a status message that the peer must acknowledge, even if the advertised state has not changed. */
    void requestAck() {
        sequence++;
        isUrgent = true;
    }

    /** Schedules an immediate status message, because the peer requested a reply. */
    void scheduleReply() {
        isUrgent = true;
    }

    /**
     * Records the peer's boot ID and outbound security association. Returns true if either has changed, in which case
     * the security association table must be rebuilt.
     */
    boolean updateTableEntry(@Nullable OutboundSa by) {
        boolean isNew = !Objects.equals(incarnation, tableIncarnation) || by != outboundSa;
        tableIncarnation = incarnation;
        outboundSa = by;
        return isNew;
    }

    /** Sets the key rotation state to advertise to this peer. A change is sent at once. */
    void setAdvertisement(Advertisement next) {
        if (!next.equals(advertisement)) {
            advertisement = next;
            requestAck();
        }
    }

    /**
     * Returns whether a status message must be sent or retransmitted to the peer.
     *
     * @param backoffNanos the minimum delay of a retransmission
     */
    boolean isDue(long nowNanos, long retryNanos, long backoffNanos) {
        return isUrgent
                || owesAck() && nowNanos - sentNanos >= Math.max(backoffNanos, retryDelay(transmissions, retryNanos));
    }

    /** Returns whether the peer has yet to acknowledge the latest status message, or to answer a check. */
    boolean owesAck() {
        return isChecking || acknowledged < sequence;
    }

    /** Returns whether both nodes have agreed on the given key, and no message is pending in either direction. */
    boolean isSteady(@Nullable KeyId key) {
        return canSend()
                && !isUrgent
                && !wantsRotation
                && !owesAck()
                && inbox.peek() == null
                && Objects.equals(newest, key);
    }

    /** Returns whether a status message must be sent without waiting for a retransmission. */
    boolean isUrgent() {
        return isUrgent;
    }

    /** Returns how long to wait for an answer to a message that has been transmitted the given number of times. */
    long retryDelay(int count, long retryNanos) {
        return canSend() || count > QUICK_RETRIES ? retryNanos : Math.min(retryNanos, QUICK_RETRY_NANOS);
    }

    Status nextStatus(BootId ownBoot, Advertisement advertisement, long nowNanos) {
        sentNanos = nowNanos;
        transmissions = isUrgent ? 1 : transmissions + 1;
        isUrgent = false;
        boolean needsAnswer = isPolled || owesAck();
        isPolled = false;
        return new Status(
                ownBoot,
                advertisement.to(),
                sequence,
                peerSequence,
                needsAnswer,
                advertisement.wantsRotation(),
                advertisement.newest(),
                advertisement.sendingKey(),
                advertisement.offers());
    }
}
