package io.dunlin.ipam;

/**
 * The result of an allocator request: either a value or the reason for its rejection. Requests are atomic.
 *
 * @param <T> the type of the allocated value
 */
public sealed interface Result<T> {
    /**
     * The request succeeded. For an allocation request, the value is allocated to the requester, either newly or by an
     * earlier request.
     */
    record Granted<T>(T value) implements Result<T> {}

    /** The request was rejected, and nothing changed. */
    record Refused<T>(Refusal why) implements Result<T> {}

    /**
     * Returns the value, or throws {@link IllegalArgumentException} with the reason if the request was rejected. Use
     * this where a rejection indicates a programming error.
     */
    default T orElseThrow() {
        return switch (this) {
            case Granted<T>(T value) -> value;
            case Refused<T>(Refusal why) -> throw new IllegalArgumentException(why.message());
        };
    }
}
