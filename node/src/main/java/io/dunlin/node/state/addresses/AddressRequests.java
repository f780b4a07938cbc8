package io.dunlin.node.state.addresses;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.pacing.Backoff;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.state.addresses.AddressAllocator.Sender;
import io.dunlin.node.state.addresses.AddressMessage.Attempt;
import io.dunlin.node.state.addresses.AddressMessage.Content;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client side of the address allocation protocol. It requests addresses for this node's endpoints from the node
 * that owns each network, claims static addresses, and releases unused addresses. Each request is retransmitted until a
 * response arrives. Confined to the thread of {@link AddressProtocol}.
 *
 * <p>Allocated addresses are also stored as claims in the {@link LocalRecords}. After a restart, an endpoint asks the owner
 * for its stored addresses, or uses them unconfirmed if the owner is absent. A claim yields to any live holder.
 */
final class AddressRequests {
    private static final PrintableLog LOG = PrintableLog.of(AddressRequests.class);

    static final Duration INITIAL_BACKOFF = Duration.ofMillis(500);
    static final Duration MAX_BACKOFF = Duration.ofSeconds(15);

    /**
     * How long a node keeps retrying a request to release addresses. After this timeout, the allocating node is
     * expected to reclaim the addresses on its own, because they are no longer announced through gossip.
     */
    static final Duration RELEASE_TIMEOUT = Duration.ofMinutes(5);

    /** How long a restarted node keeps the stored claims of endpoints that have not attached again. */
    static final Duration STORED_CLAIM_TIMEOUT = Duration.ofHours(1);

    private final String self;
    private final AddressLedger ledger;
    private final AddressCluster cluster;
    private final Succession succession;
    private final NetworkDefinitions definitions;
    private final AddressTimes times;
    private final Sender sender;
    private final Map<Key, Attachment> attachments = new LinkedHashMap<>();
    /** The rejection reason for each endpoint whose address allocation has been revoked. */
    private final Map<Key, String> rejections = new ConcurrentHashMap<>();

    private long latestAttempt;
    private boolean hasExpiredStoredClaims;

    private record Key(String network, String endpoint) {}

    private enum State {
        /** The endpoint is waiting for addresses to be allocated. */
        REQUESTING,
        /** The endpoint is using addresses that the allocating node has not yet confirmed. */
        CLAIMING,
        HELD,
        /** The addresses are being released, and the allocating node has not yet confirmed the release. */
        RELEASING
    }

    private static final class Attachment {
        final String network;
        final String endpoint;
        final Consumer<Outcome> done;
        final boolean isStatic;
        State state;
        long number;
        List<IpAddress> addresses;
        boolean isRejectionLogged;

        boolean isAbandoned;

        /** The addresses that the endpoint had before the node restarted, unless they have been lost to another holder. */
        List<IpAddress> stored = List.of();

        /** Whether the current attempt asks for the stored addresses, rather than for any. */
        boolean asksForStored;

        /** The definition whose owner received the latest message. */
        @Nullable
        NetworkRecord askedUnder;

        /** The definition whose owner has granted or refused the addresses. */
        @Nullable
        NetworkRecord answeredUnder;

        long requestedAt;
        long askedAt;
        long deadline;
        long nextSendNanos;
        final Backoff backoff = new Backoff(INITIAL_BACKOFF, MAX_BACKOFF);

        Attachment(String network, String endpoint, List<IpAddress> addresses, Consumer<Outcome> done) {
            this.network = network;
            this.endpoint = endpoint;
            this.addresses = addresses;
            this.done = done;
            this.isStatic = !addresses.isEmpty();
            this.state = addresses.isEmpty() ? State.REQUESTING : State.CLAIMING;
        }

        Attempt attempt() {
            return new Attempt(network, endpoint, number);
        }

        void moveTo(State next, long now) {
            state = next;
            backoff.reset();
            nextSendNanos = now;
        }
    }

    sealed interface Outcome {
        record Allocated(List<IpAddress> addresses) implements Outcome {}

        record Refused(Reason code, String reason) implements Outcome {}

        record TimedOut(String reason) implements Outcome {}
    }

    /**
     * Creates the client side of the protocol.
     *
     * @param firstAttempt the initial attempt number. It is higher than any number used before the node restarted,
     *     unless the system clock has moved backward
     */
    AddressRequests(
            String self,
            AddressLedger ledger,
            NetworkDefinitions definitions,
            AddressCluster cluster,
            Succession succession,
            AddressTimes times,
            Sender sender,
            long firstAttempt) {
        this.ledger = ledger;
        this.cluster = cluster;
        this.succession = succession;
        this.self = self;
        this.definitions = definitions;
        this.times = times;
        this.sender = sender;
        this.latestAttempt = firstAttempt;
    }

    /**
     * Requests addresses for an endpoint, or claims its static addresses, and passes the result to {@code done}.
     *
     * @param isQuiet whether to suppress the address conflict warning, because the addresses do not belong to a local
     *     endpoint
     */
    void attach(
            String network,
            String endpoint,
            List<IpAddress> wanted,
            boolean isQuiet,
            Consumer<Outcome> done,
            long now) {
        var attachment = new Attachment(network, endpoint, wanted, done);
        attachment.number = ++latestAttempt;
        attachment.deadline = now + times.timeoutNanos() + times.settleNanos();
        attachment.isRejectionLogged = isQuiet;
        attachment.nextSendNanos = now;
        attachment.requestedAt = now;
        if (wanted.isEmpty()) {
            attachment.stored = ledger.local().claim(network, endpoint);
        } else {
            ledger.local().removeClaim(network, endpoint);
        }
        var key = new Key(network, endpoint);
        attachments.put(key, attachment);
        rejections.remove(key);
        if (!wanted.isEmpty()) {
            done.accept(new Outcome.Allocated(wanted));
        }
        proceed(attachment, now);
    }

    void detach(String network, String endpoint, long now) {
        ledger.local().removeClaim(network, endpoint);
        Attachment attachment = attachments.get(new Key(network, endpoint));
        if (attachment != null && attachment.state != State.RELEASING) {
            release(attachment, now);
        }
    }

    /** Undoes an attach. Stored addresses remain the endpoint's, as if it had not tried to attach yet. */
    void abandon(String network, String endpoint, long now) {
        var key = new Key(network, endpoint);
        Attachment attachment = attachments.get(key);
        if (attachment == null || attachment.state == State.RELEASING) {
            return;
        }
        boolean hasStored = !attachment.stored.isEmpty()
                && (attachment.state == State.REQUESTING || attachment.stored.equals(attachment.addresses));
        if (hasStored) {
            attachments.remove(key);
            rejections.remove(key);
        } else {
            attachment.isAbandoned = true;
            detach(network, endpoint, now);
        }
    }

    /** Implements {@link AddressAuthority#refusal}. Thread-safe. */
    Optional<String> refusal(String network, String endpoint) {
        return Optional.ofNullable(rejections.get(new Key(network, endpoint)));
    }

    private void release(Attachment attachment, long now) {
        rejections.remove(new Key(attachment.network, attachment.endpoint));
        attachment.moveTo(State.RELEASING, now);
        attachment.deadline = now + RELEASE_TIMEOUT.toNanos();
        proceed(attachment, now);
    }

    /**
     * Releases all of this node's addresses in a network. Must be called before the node leaves the network, while the
     * allocating node is still known.
     */
    void releaseAll(String network, long now) {
        for (Attachment attachment : List.copyOf(attachments.values())) {
            if (attachment.network.equals(network)) {
                boolean isWaiting = attachment.state == State.REQUESTING;
                detach(network, attachment.endpoint, now);
                if (isWaiting) {
                    attachment.done.accept(new Outcome.Refused(Reason.CLOSED, "network \"" + network + "\" is closed"));
                }
            }
        }
    }

    /** Returns whether any request or release is waiting for its response. */
    boolean hasPending() {
        return attachments.values().stream().anyMatch(attachment -> attachment.state != State.HELD);
    }

    /** Returns whether an endpoint is waiting for an address. */
    boolean isWaiting(String network) {
        return attachments.values().stream()
                .anyMatch(each -> each.state == State.REQUESTING && each.network.equals(network));
    }

    /** Returns whether the owner under a definition has answered the claim to every address that this node uses. */
    boolean hasClaimedAll(String network, NetworkRecord definition) {
        return attachments.values().stream()
                .filter(each -> each.network.equals(network))
                .filter(each -> each.state == State.HELD || each.state == State.CLAIMING)
                .allMatch(each -> definition.equals(each.answeredUnder));
    }

    void tick(long now) {
        for (Attachment attachment : List.copyOf(attachments.values())) {
            proceed(attachment, now);
        }
        if (!hasExpiredStoredClaims && now - times.startedAt() >= STORED_CLAIM_TIMEOUT.toNanos()) {
            hasExpiredStoredClaims = true;
            ledger.local().retainClaims((network, endpoint) -> attachments.containsKey(new Key(network, endpoint)));
        }
    }

    private void proceed(Attachment attachment, long now) {
        NetworkRecord definition = definitions.current(attachment.network);
        if (definition == null) {
            definition = attachment.answeredUnder;
        }
        String owner = definition == null ? null : definition.owner();
        if (definition != null && !definition.equals(attachment.askedUnder)) {
            turnTo(definition, attachment, now);
        }
        if (attachment.state == State.REQUESTING && definition != null) {
            awaitSuccession(attachment, now);
            tryStored(attachment, definition, now);
        }
        if (attachment.state == State.HELD) {
            return;
        }
        if (now - attachment.deadline >= 0 && attachment.state != State.CLAIMING) {
            expire(attachment, owner, now);
            return;
        }
        if (owner != null && now - attachment.nextSendNanos >= 0) {
            // back off only for remote requests: local requests are cheap and may succeed at any moment
            Duration delay = owner.equals(self) ? attachment.backoff.current() : attachment.backoff.next();
            attachment.nextSendNanos = now + delay.toNanos();
            sender.send(
                    owner,
                    attachment.attempt(),
                    switch (attachment.state) {
                        case REQUESTING ->
                            new Content.Request(attachment.asksForStored ? attachment.stored : List.of());
                        case CLAIMING, HELD -> new Content.Request(attachment.addresses);
                        case RELEASING -> attachment.isAbandoned ? new Content.Abandon() : new Content.Release();
                    });
        }
    }

    /** Addresses the attachment to the owner under a new definition, from which it must claim what it holds. */
    private void turnTo(NetworkRecord definition, Attachment attachment, long now) {
        if (attachment.state == State.REQUESTING && !attachment.stored.isEmpty()) {
            if (attachment.askedUnder != null) {
                attachment.number = ++latestAttempt;
            }
            attachment.asksForStored = true;
            dropStoredIfInUse(attachment, definition, now);
        }
        attachment.askedUnder = definition;
        attachment.askedAt = now;
        attachment.moveTo(attachment.state == State.HELD ? State.CLAIMING : attachment.state, now);
    }

    /** Keeps a request from timing out or backing off while the network changes its owner. */
    private void awaitSuccession(Attachment attachment, long now) {
        if (succession.isInProgress(attachment.network) && now - attachment.requestedAt < times.successionNanos()) {
            // The new owner can only answer a retransmission, which a short timeout must not preempt.
            attachment.deadline = now + 2 * INITIAL_BACKOFF.toNanos() + times.timeoutNanos() + times.settleNanos();
            attachment.askedAt = now;
            attachment.backoff.reset();
        }
    }

    private void tryStored(Attachment attachment, NetworkRecord definition, long now) {
        if (attachment.stored.isEmpty()) {
            return;
        }
        boolean isOwnerAbsent = !definition.owner().equals(self) && !cluster.isAlive(definition.owner());
        if (isOwnerAbsent && definitions.knowsCluster(now)) {
            if (!dropStoredIfInUse(attachment, definition, now)) {
                if (!attachment.asksForStored) {
                    // The owner may have granted other addresses to the current attempt, which would pass for a
                    // confirmation.
                    attachment.number = ++latestAttempt;
                }
                attachment.addresses = attachment.stored;
                attachment.moveTo(State.CLAIMING, now);
                attachment.done.accept(new Outcome.Allocated(attachment.addresses));
            }
        } else if (attachment.asksForStored && now - attachment.askedAt >= times.timeoutNanos() / 2) {
            askForAny(attachment, now); // An owner does not answer a claim to an address that is in quarantine.
        }
    }

    private boolean dropStoredIfInUse(Attachment attachment, NetworkRecord definition, long now) {
        var holder = new Holder(self, attachment.endpoint);
        if (!Announcements.isAnyUsedByOthers(cluster, definition, holder, attachment.stored)) {
            return false;
        }
        dropStored(attachment, now);
        return true;
    }

    private void dropStored(Attachment attachment, long now) {
        ledger.local().removeClaim(attachment.network, attachment.endpoint);
        attachment.stored = List.of();
        askForAny(attachment, now);
    }

    /** Starts a new attempt, so that a delayed request for the stored addresses cannot undo its result. */
    private void askForAny(Attachment attachment, long now) {
        attachment.asksForStored = false;
        attachment.number = ++latestAttempt;
        attachment.moveTo(State.REQUESTING, now);
    }

    private void expire(Attachment attachment, @Nullable String owner, long now) {
        if (attachment.state == State.RELEASING) {
            attachments.remove(new Key(attachment.network, attachment.endpoint), attachment);
            return;
        }
        abandon(attachment.network, attachment.endpoint, now); // The request may still be granted.
        attachment.done.accept(new Outcome.TimedOut(describeSilence(attachment.network, owner)));
    }

    private String describeSilence(String network, @Nullable String owner) {
        if (!self.equals(owner)) {
            return "node " + owner + ", which owns network \"" + network
                    + "\" and allocates its addresses, did not answer: "
                    + succession
                            .obstacle(network)
                            .orElse("start that node, check its disk, or assign static addresses to the endpoint");
        }
        if (succession.isCollecting(network)) {
            return "this node is taking over network \"" + network
                    + "\", and is still waiting for the other hosts: try again";
        }
        return "this node allocates the addresses of network \"" + network
                + "\" but cannot save them: see its log for the cause, such as a full disk";
    }

    void onResponse(String from, Attempt attempt, Content content, long now) {
        var key = new Key(attempt.network(), attempt.endpoint());
        Attachment attachment = attachments.get(key);
        if (attachment == null) {
            if (content instanceof Content.Granted) {
                // release the addresses, because no local endpoint uses them
                if (from.equals(definitions.ownerOf(attempt.network()))) {
                    ledger.local().removeClaim(attempt.network(), attempt.endpoint());
                }
                sender.send(from, attempt, new Content.Release());
            }
            return;
        }
        if (attempt.number() == Attempt.SEEN && content instanceof Content.Refused && attachment.state == State.HELD) {
            // the allocating node reports that the announced address is allocated to another endpoint or service
            attachment.moveTo(State.CLAIMING, now);
            proceed(attachment, now);
        }
        if (attachment.number != attempt.number()) {
            return;
        }
        switch (content) {
            case Content.Granted(var addresses) -> onGranted(attachment, from, addresses, now);
            case Content.Refused(var reason) -> onRejected(attachment, from, Reason.EXHAUSTED, reason, now);
            case Content.Unusable(var reason) -> onRejected(attachment, from, Reason.ADDRESS_IN_USE, reason, now);
            case Content.Released() -> {
                if (attachment.state == State.RELEASING) {
                    attachments.remove(key);
                }
            }
            case Content.Stale(long newest) -> {
                latestAttempt = Math.min(Math.max(latestAttempt, newest), Attempt.LAST - 1);
                attachment.number = ++latestAttempt;
                attachment.nextSendNanos = now;
                proceed(attachment, now);
            }
            case Content.Request _, Content.Release _, Content.Abandon _ -> {}
        }
    }

    private void onGranted(Attachment attachment, String from, List<IpAddress> addresses, long now) {
        if (!from.equals(definitions.ownerOf(attachment.network))) {
            // ignore a grant from a node that no longer owns the network; the request is retried with the current owner
            return;
        }
        switch (attachment.state) {
            case REQUESTING -> {
                attachment.addresses = addresses;
                attachment.answeredUnder = definitions.current(attachment.network);
                ledger.local().putClaim(attachment.network, attachment.endpoint, addresses);
                attachment.moveTo(State.HELD, now);
                attachment.done.accept(new Outcome.Allocated(addresses));
            }
            case CLAIMING -> {
                rejections.remove(new Key(attachment.network, attachment.endpoint));
                attachment.answeredUnder = definitions.current(attachment.network);
                attachment.moveTo(State.HELD, now);
            }
            case HELD, RELEASING -> {}
        }
    }

    private void onRejected(Attachment attachment, String from, Reason code, String reason, long now) {
        if (!from.equals(definitions.ownerOf(attachment.network))) {
            return; // ignore a rejection from a node that does not currently own the network
        }
        var key = new Key(attachment.network, attachment.endpoint);
        if (attachment.state == State.REQUESTING && attachment.asksForStored) {
            dropStored(attachment, now);
            proceed(attachment, now);
            return;
        }
        if (attachment.state == State.REQUESTING) {
            attachments.remove(key);
            attachment.done.accept(new Outcome.Refused(code, reason));
            return;
        }
        if (attachment.state != State.CLAIMING) {
            return;
        }
        attachment.answeredUnder = definitions.current(attachment.network);
        if (!attachment.isStatic) {
            rejections.put(key, reason);
        }
        if (!attachment.isRejectionLogged) {
            attachment.isRejectionLogged = true;
            LOG.warn(
                    "node {}: {} of network {} has an address that the network's owner {} rejects: {}",
                    self,
                    HolderNames.describe(attachment.endpoint),
                    attachment.network,
                    from,
                    reason);
        }
    }
}
