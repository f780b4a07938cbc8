package io.dunlin.overlay.ready;

import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The evidence that an application supplies for its readiness. */
public sealed interface ReadinessCheck permits CallbackCheck, PortCheck, UrlCheck {
    /**
     * Returns why the application is not ready, or empty if it is. May block.
     *
     * @throws IOException if the application gives no answer
     */
    Optional<String> whyNotReady(SocketStack sockets) throws IOException;

    /** Returns the pause between two checks. */
    default Duration interval() {
        return Duration.ofMillis(500);
    }

    /** Returns how many negative answers in a row make a ready application unready. */
    default int failureThreshold() {
        return 1;
    }
}
