package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.Patch;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the hooks when the application opens its first socket, and hands that call on to the real hook. Thread-safe: other
 * threads of the application wait too, because all its channels must come from one provider.
 */
final class FirstSocket {
    private final Supplier<Map<Patch, Hook>> activation;

    /** Guarded by this object's monitor. */
    private @Nullable Map<Patch, Hook> hooks;

    /**
     * Creates the trigger.
     *
     * @param activation is called once, and returns the real hooks, or none if the overlay is not available
     */
    FirstSocket(Supplier<Map<Patch, Hook>> activation) {
        this.activation = activation;
    }

    /** Returns the hook that stands in for a patch until then. */
    Hook hookFor(Patch patch) {
        return values -> {
            if (Thread.holdsLock(this) || Caller.isAgent()) {
                return null;
            }
            Hook real = activate().get(patch);
            return real == null ? null : real.call(values);
        };
    }

    private synchronized Map<Patch, Hook> activate() {
        if (hooks == null) {
            hooks = activation.get();
        }
        return hooks;
    }
}
