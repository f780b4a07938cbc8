package io.dunlin.node.state.addresses;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.state.addresses.AddressAllocator.Sender;
import io.dunlin.node.state.addresses.AddressMessage.Attempt;
import io.dunlin.node.state.addresses.AddressMessage.Content;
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

    private final String self;
    private final NetworkDefinitions definitions;
    private final AddressTimes times;
    private final Sender sender;
    private final Map<Key, Attachment> attachments = new LinkedHashMap<>();
    /** The rejection reason for each endpoint whose address allocation has been revoked. */
    private final Map<Key, String> rejections = new ConcurrentHashMap<>();

    private long latestAttempt;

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

        @Nullable
        String confirmedBy;

        long deadline;
        long nextSendNanos;
        long backoffNanos = INITIAL_BACKOFF.toNanos();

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
            backoffNanos = INITIAL_BACKOFF.toNanos();
            nextSendNanos = now;
        }
    }

    sealed interface Outcome {
        record Allocated(List<IpAddress> addresses) implements Outcome {}

        record Refused(String reason) implements Outcome {}

        record TimedOut(String reason) implements Outcome {}
    }

    /**
     * Creates the client side of the protocol.
     *
     * @param firstAttempt the initial attempt number. It is higher than any number used before the node restarted,
     *     unless the system clock has moved backward
     */
    AddressRequests(String self, NetworkDefinitions definitions, AddressTimes times, Sender sender, long firstAttempt) {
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
        var key = new Key(network, endpoint);
        attachments.put(key, attachment);
        rejections.remove(key);
        if (!wanted.isEmpty()) {
            done.accept(new Outcome.Allocated(wanted));
        }
        proceed(attachment, now);
    }

    void detach(String network, String endpoint, long now) {
        Attachment attachment = attachments.get(new Key(network, endpoint));
        if (attachment != null && attachment.state != State.RELEASING) {
            release(attachment, now);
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
                detach(network, attachment.endpoint, now);
            }
        }
    }

    /** Returns whether any request or release is waiting for its response. */
    boolean hasPending() {
        return attachments.values().stream().anyMatch(attachment -> attachment.state != State.HELD);
    }

    void tick(long now) {
        for (Attachment attachment : List.copyOf(attachments.values())) {
            proceed(attachment, now);
        }
    }

    private void proceed(Attachment attachment, long now) {
        String owner = definitions.ownerOf(attachment.network);
        if (owner == null) {
            owner = attachment.confirmedBy;
        }
        if (attachment.state == State.HELD && owner != null && !owner.equals(attachment.confirmedBy)) {
            // another node has taken over address allocation for the network, so claim the addresses again
            attachment.moveTo(State.CLAIMING, now);
        }
        if (attachment.state == State.HELD) {
            return;
        }
        if (now - attachment.deadline >= 0 && attachment.state != State.CLAIMING) {
            expire(attachment, owner, now);
            return;
        }
        if (owner != null && now - attachment.nextSendNanos >= 0) {
            attachment.nextSendNanos = now + attachment.backoffNanos;
            // back off only for remote requests: local requests are cheap and may succeed at any moment
            if (!owner.equals(self)) {
                attachment.backoffNanos = Math.min(2 * attachment.backoffNanos, MAX_BACKOFF.toNanos());
            }
            sender.send(
                    owner,
                    attachment.attempt(),
                    switch (attachment.state) {
                        case REQUESTING -> new Content.Request(List.of());
                        case CLAIMING, HELD -> new Content.Request(attachment.addresses);
                        case RELEASING -> new Content.Release();
                    });
        }
    }

    private void expire(Attachment attachment, @Nullable String owner, long now) {
        if (attachment.state == State.RELEASING) {
            attachments.remove(new Key(attachment.network, attachment.endpoint), attachment);
            return;
        }
        release(attachment, now); // send a release, because the request may have been granted after the timeout
        String reason = self.equals(owner)
                ? "this node allocates the addresses of network \"" + attachment.network
                        + "\" but cannot save them: see its log for the cause, such as a full disk"
                : "node " + owner + ", which owns network \"" + attachment.network
                        + "\" and allocates its addresses, did not answer: start that node, check its disk, or assign static addresses to the endpoint";
        attachment.done.accept(new Outcome.TimedOut(reason));
    }

    void onResponse(String from, Attempt attempt, Content content, long now) {
        var key = new Key(attempt.network(), attempt.endpoint());
        Attachment attachment = attachments.get(key);
        if (attachment == null) {
            if (content instanceof Content.Granted) {
                // release the addresses, because no local endpoint uses them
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
            case Content.Refused(var reason) -> onRejected(attachment, key, from, reason);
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
            case Content.Request _, Content.Release _ -> {}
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
                attachment.confirmedBy = from;
                attachment.moveTo(State.HELD, now);
                attachment.done.accept(new Outcome.Allocated(addresses));
            }
            case CLAIMING -> {
                rejections.remove(new Key(attachment.network, attachment.endpoint));
                attachment.confirmedBy = from;
                attachment.moveTo(State.HELD, now);
            }
            case HELD, RELEASING -> {}
        }
    }

    private void onRejected(Attachment attachment, Key key, String from, String reason) {
        if (!from.equals(definitions.ownerOf(attachment.network))) {
            return; // ignore a rejection from a node that does not currently own the network
        }
        if (attachment.state == State.REQUESTING) {
            attachments.remove(key);
            attachment.done.accept(new Outcome.Refused(reason));
            return;
        }
        if (attachment.state != State.CLAIMING) {
            return;
        }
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
