package io.dunlin.ipsec.rotation;

/**
 * Receives the side effects of a {@link Rotation}. Its methods are called on the rotation's thread and must not call
 * back into the rotation.
 */
public interface Outlet {
    /**
     * Sends a message to a member. The channel must be encrypted, because the message may contain a key. It may lose
     * and reorder messages.
     *
     * @param message the encoded message, whose ownership passes to the callee
     */
    void send(String to, byte[] message);

    /** Persists the key ring so that it survives a restart, replacing the previously stored key ring. */
    void store(KeyRing ring);

    /** Publishes a new table of security associations to the data path. */
    void publish(AssociationTable table);
}
