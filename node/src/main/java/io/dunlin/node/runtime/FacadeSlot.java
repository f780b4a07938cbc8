package io.dunlin.node.runtime;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the exported facade of an internal object, so that every caller gets the same instance. Only the root package
 * can create facades, and only it knows their types. Thread-safe.
 */
public final class FacadeSlot {
    private final AtomicReference<@Nullable Object> facade = new AtomicReference<>();

    /** Returns the facade, which is created on first use. The supplier must have no side effects. */
    public <T> T get(Class<T> type, Supplier<T> create) {
        if (facade.get() == null) {
            facade.compareAndSet(null, create.get());
        }
        return type.cast(Objects.requireNonNull(facade.get()));
    }
}
