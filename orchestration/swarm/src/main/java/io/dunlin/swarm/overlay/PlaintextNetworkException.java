package io.dunlin.swarm.overlay;

/** The cause of the refusal if a node requires encryption of a network that the swarm has marked as plaintext. */
public final class PlaintextNetworkException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    PlaintextNetworkException(String message) {
        super(message);
    }
}
