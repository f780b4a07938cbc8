package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.Spi;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key rotation message between two nodes. It must only be sent over an encrypted channel between authenticated
 * members, because a {@link Grant} message contains a secret key.
 */
sealed interface RotationMessage {
    /**
     * The sender's complete key rotation state for one receiver. A newer status message replaces all earlier ones.
     *
     * @param from the sender's boot ID
     * @param to the receiver's boot ID as known to the sender, or null if unknown. If it is not the receiver's current
     *     boot ID, the receiver ignores {@code seen}, {@code sendsBy} and {@code offers}
     * @param number this message's sequence number, counted separately for each receiver
     * @param seen the acknowledgement: the last sequence number that the sender got from the receiver
     * @param answer whether the receiver must reply even if its state has not changed
     * @param wantsRotation whether the sender requests an early rotation, either manually or because a security
     *     association is close to its packet limit
     * @param newest the sender's newest key, or null if it has none
     * @param sendsBy the key that the sender uses to encrypt packets for the receiver, or null if it is not sending
     * @param offers the sender's inbound security associations for traffic from the receiver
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

    /** Advertises an inbound security association: the sender accepts ESP packets that use this key and SPI. */
    record Offer(KeyId key, Spi spi) {}

    /** Requests the receiver's newest key. */
    record Fetch() implements RotationMessage {}

    /**
     * Carries the sender's newest key. The caller that decodes this message must close the key.
     *
     * @param dueMillis the time of the next rotation, in milliseconds since the epoch
     */
    record Grant(RingKey key, long dueMillis) implements RotationMessage {}
}
