package io.dunlin.links.routing;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.Link;
import io.dunlin.links.LinkException;
import io.dunlin.links.forwarding.ForwardingContext;
import io.dunlin.links.forwarding.PeerLink;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Dials links, and delivers the results on the protocol thread. */
final class Dials {
    private final ForwardingContext context;
    private final LinkNetwork network;
    private final Duration timeout;

    /** The result of a dial. */
    sealed interface Result {}

    record Connected(PeerLink link) implements Result {}

    /** No link came about. */
    record Failed(Listener listener, String why) implements Result {}

    /** What a failed dial has found at the address. */
    enum Listener {
        NONE,
        /** A member that may accept a link a moment later. */
        BUSY,
        /** Something that will not accept the link, such as a memberlist agent or this member itself. */
        UNSUITABLE
    }

    Dials(ForwardingContext context, LinkNetwork network, Duration timeout) {
        this.context = context;
        this.network = network;
        this.timeout = timeout;
    }

    /**
     * Dials one member. {@code done} runs later, unless the member is closed first.
     *
     * @param name the name that the member must have, or null for any
     */
    void dial(List<HostPort> addresses, @Nullable String name, Consumer<Result> done) {
        var _ = network.dial(addresses, name, timeout)
                .whenComplete((link, failure) -> context.clock()
                        .execute(() -> done.accept(failure == null ? connected(link, addresses) : failed(failure))));
    }

    private Result connected(Link link, List<HostPort> addresses) {
        PeerLink open = context.links().find(link);
        if (open == null) {
            return new Failed(Listener.BUSY, "closed by the peer");
        }
        if (open.id() == context.directory().localId()) {
            context.links().close(open);
            return new Failed(Listener.UNSUITABLE, "the peer has this member's name");
        }
        open.dialedAt(addresses);
        return new Connected(open);
    }

    private static Result failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        Listener listener = switch (cause) {
            case LinkException e when e.reason() == LinkException.Reason.UNREACHABLE -> Listener.NONE;
            case LinkException e when e.reason() == LinkException.Reason.BUSY -> Listener.BUSY;
            default -> Listener.UNSUITABLE;
        };
        return new Failed(listener, String.valueOf(cause.getMessage()));
    }
}
