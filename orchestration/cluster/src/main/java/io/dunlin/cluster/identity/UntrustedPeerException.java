package io.dunlin.cluster.identity;

import java.io.IOException;

/** Thrown when a peer cannot prove the required identity. The message gives the reason, and may be sent to the peer. */
public final class UntrustedPeerException extends IOException {
    private static final long serialVersionUID = 1;

    UntrustedPeerException(String message) {
        super(message);
    }
}
