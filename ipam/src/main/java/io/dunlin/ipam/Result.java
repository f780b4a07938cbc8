package io.dunlin.ipam;

/**
 * The result of a request, which is either granted or refused with a reason. Requests are atomic.
 *
 * @param <T> the type of the allocated value
 */
public sealed interface Result<T> {
    /** The request succeeded. For an allocation, the requester holds the value, and may have held it already. */
    record Granted<T>(T value) implements Result<T> {}

    /** The request was refused, and nothing changed. */
    record Refused<T>(Refusal why) implements Result<T> {}

    /**
     * Returns the value, or throws {@link IllegalArgumentException} with the refusal's message. Use this where a
     * refusal is a programming error.
     */
    default T orElseThrow() {
        return switch (this) {
            case Granted<T>(T value) -> value;
            case Refused<T>(Refusal why) -> throw new IllegalArgumentException(why.message());
        };
    }
}
