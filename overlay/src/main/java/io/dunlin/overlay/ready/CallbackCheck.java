package io.dunlin.overlay.ready;

import io.dunlin.tcp.sockets.internal.SocketStack;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Passes while the application's callback returns true. */
public record CallbackCheck(BooleanSupplier isReady) implements ReadinessCheck {
    @Override
    public Optional<String> whyNotReady(SocketStack sockets) {
        return isReady.getAsBoolean() ? Optional.empty() : Optional.of("the application reports that it is not ready");
    }
}
