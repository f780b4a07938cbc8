package io.dunlin.node;

import java.util.Optional;

/** A listener that is notified when a service of a network is created or removed, or its backends change. */
@FunctionalInterface
public interface ServiceWatcher {
    /**
     * Reports a change of a service. Calls are serialized and made on the thread that detected the change, with the
     * node's lock held. This method must therefore return quickly, and must not wait for another thread that calls the
     * node. Changes made during a call are reported by the next call.
     *
     * @param service the service's name, in lower case
     * @param now the current status, or empty if the service was removed
     */
    void changed(String service, Optional<ServiceStatus> now);
}
