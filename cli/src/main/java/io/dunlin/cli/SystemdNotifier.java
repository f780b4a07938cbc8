package io.dunlin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.log.PrintableText;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.io.linux.internal.UnixDatagram;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Notifies systemd, or a compatible service manager, when the node is ready, reloading or stopping (sd_notify(3)).
 *
 * @param socket the address of the notification socket, or empty if there is no service manager
 * @param onError receives an error message if a notification cannot be sent
 */
record SystemdNotifier(Optional<String> socket, Consumer<String> onError) {
    private static final String SOCKET = "NOTIFY_SOCKET";

    /** The time by which each message of {@link #extendTimeoutDuring} extends the timeout. */
    private static final Duration EXTENSION = Duration.ofSeconds(90);

    private static final Duration EXTENSION_INTERVAL = Duration.ofSeconds(5);

    static SystemdNotifier of(Map<String, String> environment, Consumer<String> onError) {
        return new SystemdNotifier(
                Optional.ofNullable(environment.get(SOCKET)).filter(_ -> Linux.isAvailable()), onError);
    }

    /** Reports that the service has started. */
    void ready() {
        send("READY=1");
    }

    /** Returns an action that calls {@link #ready}, and runs it after a timeout. Only its first run has an effect. */
    Runnable readyWithin(Duration timeout) {
        var isSent = new AtomicBoolean();
        Runnable once = () -> {
            if (!isSent.getAndSet(true)) {
                ready();
            }
        };
        if (socket.isPresent()) {
            Thread.ofPlatform().daemon().name("ready-timeout").start(() -> {
                if (ClientCommand.pause(timeout)) {
                    once.run();
                }
            });
        }
        return once;
    }

    /** Runs {@code reload}, and notifies the service manager before and after it. */
    void reload(Runnable reload) {
        // On Linux, System.nanoTime reads CLOCK_MONOTONIC, which is the clock that systemd expects.
        send("RELOADING=1\nMONOTONIC_USEC=" + TimeUnit.NANOSECONDS.toMicros(System.nanoTime()));
        try {
            reload.run();
        } finally {
            ready();
        }
    }

    void stopping() {
        send("STOPPING=1");
    }

    /**
     * Runs an action, and keeps the service manager from killing the node for as long as the action takes. No fixed
     * timeout would do, because each service chooses its own stop grace period.
     */
    void extendTimeoutDuring(Runnable action) {
        Thread extender = Thread.ofPlatform().daemon().name("extend-timeout").start(() -> {
            do {
                send("EXTEND_TIMEOUT_USEC=" + TimeUnit.MICROSECONDS.convert(EXTENSION));
            } while (ClientCommand.pause(EXTENSION_INTERVAL));
        });
        try {
            action.run();
        } finally {
            extender.interrupt();
        }
    }

    /**
     * Sets the line that {@code systemctl status} shows. The update is dropped if the service manager's queue is full.
     * Thread-safe.
     */
    void status(String line) {
        socket.ifPresent(address -> {
            try {
                UnixDatagram.offer(address, ("STATUS=" + PrintableText.of(line) + "\n").getBytes(UTF_8));
            } catch (IOException | IllegalArgumentException e) {
                // Safe to ignore: if the notification socket is unusable, ready() reports the error once.
            }
        });
    }

    private void send(String state) {
        socket.ifPresent(address -> {
            try {
                UnixDatagram.send(address, (state + "\n").getBytes(UTF_8));
            } catch (IOException | IllegalArgumentException e) {
                onError.accept("cannot notify the service manager of "
                        + state.lines().findFirst().orElse("") + ": " + OneLine.of(e));
            }
        });
    }
}
