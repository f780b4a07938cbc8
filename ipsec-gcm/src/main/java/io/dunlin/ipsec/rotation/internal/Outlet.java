package io.dunlin.ipsec.rotation.internal;

/**
 * The callbacks through which the {@link Rotation} state machine sends messages, stores keys and publishes security
 * associations. They run on the state machine's thread and must not call back into it. If one throws, the
 * state machine finishes its call and then throws the exception. A later tick repeats what has failed.
 */
public interface Outlet {
    /**
     * Sends a key rotation message to a cluster member. The channel must be encrypted, because the message may contain
     * a key. The channel does not need to be reliable or ordered.
     *
     * @param message the encoded message, whose ownership passes to the callee
     */
    void send(String to, byte[] message);

    /** Persists the key ring so that it survives a restart, replacing the previously stored key ring. */
    void store(KeyRing ring);

    /** Publishes a new table of security associations to the data path. */
    void publish(AssociationTable table);
}
