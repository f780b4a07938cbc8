package io.dunlin.kubernetes.routing;

import java.net.InetSocketAddress;

/** How one connection reaches its destination. */
public sealed interface Decision {
    /** The overlay carries it to a pod. */
    record Encrypted(InetSocketAddress target) implements Decision {}

    /** The kernel carries it, and it does not leave this pod. */
    record Local(InetSocketAddress target) implements Decision {}

    /**
     * The kernel carries it, in clear text.
     *
     * @param peer the address to which the reason applies
     * @param detail what was observed
     */
    record Unencrypted(InetSocketAddress target, InetSocketAddress peer, Reason reason, String detail)
            implements Decision {}

    /**
     * It must wait, and be decided again.
     *
     * @param isFault whether its operator should hear of it if the connection is given up
     */
    record Undecided(String message, boolean isFault) implements Decision {}

    /**
     * It would reach a strict pod in clear text, or no pod at all.
     *
     * @param isFault whether two JVMs were meant to encrypt, so that their operator should hear of it
     */
    record Refused(String message, boolean isFault) implements Decision {}
}
