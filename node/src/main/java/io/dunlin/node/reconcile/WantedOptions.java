package io.dunlin.node.reconcile;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import org.jspecify.annotations.Nullable;

/** The options of one desired endpoint, whose egress rules may change while it is attached, or being attached. Thread-safe. */
final class WantedOptions {
    // Guarded by this.
    private EndpointOptions options;
    private @Nullable Endpoint latest;

    WantedOptions(EndpointOptions options) {
        this.options = options;
    }

    synchronized EndpointOptions get() {
        return options;
    }

    /** Gives a new attachment the rules that have been set since {@link #get}. */
    synchronized void onAttached(Endpoint endpoint) {
        latest = endpoint;
        endpoint.setEgress(options.egress().orElse(null));
    }

    /** Replaces the options with ones that differ at most in their egress rules. */
    synchronized void replace(EndpointOptions next) {
        options = next;
        if (latest != null) {
            latest.setEgress(next.egress().orElse(null));
        }
    }
}
