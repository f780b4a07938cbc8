package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.exchange.Fragments;
import org.jspecify.annotations.Nullable;

/**
 * The latest key exchange message from one peer, which waits here until it can be processed. A newer message replaces
 * it, so a peer can make this node neither store more than one message nor run more than one exchange at a time.
 */
final class ExchangeInbox {
    private final Fragments fragments = new Fragments();
    private @Nullable ExchangeMessage message;
    private boolean isRejected;

    /** Adds a fragment, and returns whether it has completed a message. */
    boolean add(byte[] fragment) throws MalformedMessageException {
        if (!Fragments.isValid(fragment)) {
            throw new MalformedMessageException("invalid fragment of " + fragment.length + " bytes");
        }
        byte[] complete = fragments.add(fragment);
        if (complete != null) {
            message = ExchangeMessage.decode(complete);
        }
        return complete != null;
    }

    @Nullable
    ExchangeMessage peek() {
        return message;
    }

    void clear() {
        message = null;
    }

    /** Returns whether the peer's last message had an invalid signature or share. */
    boolean isRejected() {
        return isRejected;
    }

    void setRejected(boolean rejected) {
        isRejected = rejected;
    }
}
