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

    /** Persists the ring for the next start, replacing the previous one. */
    void store(KeyRing ring);

    /** Makes the data path use this table from now on. */
    void publish(AssociationTable table);
}
