package io.dunlin.ipsec.rotation;

import io.dunlin.ipsec.Spi;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key rotation message between two nodes. It must only be sent over an encrypted channel between authenticated
 * members, because a {@link Grant} message contains a secret key.
 */
sealed interface RotationMessage {
    /**
     * The sender's complete state with respect to the receiver. A newer status replaces all earlier ones.
     *
     * @param from the sender's boot ID
     * @param to the receiver's boot ID as known to the sender, or null if unknown. If it does not match the receiver's,
     *     the per-incarnation fields ({@code seen}, {@code sendsBy}, {@code offers}) are ignored
     * @param number the sequence number of this status among those sent to the receiver
     * @param seen the last sequence number received from the receiver
     * @param answer whether the receiver must reply even if its state has not changed
     * @param wantsRotation whether the sender requests an early rotation, either manually or because an association is
     *     nearly exhausted
     * @param newest the sender's newest key, or null if it has none
     * @param sendsBy the key with which the sender encrypts packets for the receiver, or null if it sends none
     * @param offers the inbound associations that the sender has for the receiver
     */
    record Status(
            BootId from,
            @Nullable BootId to,
            long number,
            long seen,
            boolean answer,
            boolean wantsRotation,
            @Nullable KeyId newest,
            @Nullable KeyId sendsBy,
            List<Offer> offers)
            implements RotationMessage {
        public Status {
            offers = List.copyOf(offers);
        }
    }

    /** Announces that the sender accepts packets encrypted with this key and marked with this SPI. */
    record Offer(KeyId key, Spi spi) {}

    /** Requests the receiver's newest key. */
    record Fetch() implements RotationMessage {}

    /**
     * Carries the sender's newest key. The recipient owns the decoded key.
     *
     * @param dueMillis the time of the next rotation, in milliseconds since the epoch
     */
    record Grant(RingKey key, long dueMillis) implements RotationMessage {}
}
