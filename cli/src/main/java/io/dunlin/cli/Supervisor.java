package io.dunlin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.daemon.errors.OneLine;
import io.dunlin.gossip.wire.PrintableText;
import io.dunlin.vxlan.io.linux.Linux;
import io.dunlin.vxlan.io.linux.UnixDatagram;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What started the program, where that is systemd or understands the same: it hears when the node is ready, reads its file again, and ends (sd_notify(3)).
 *
 * @param socket its address; empty: nobody wants to know
 * @param trouble gets a line where the manager cannot be told
 */
record Supervisor(Optional<String> socket, Consumer<String> trouble) {
    private static final String SOCKET = "NOTIFY_SOCKET";

    static Supervisor of(Map<String, String> environment, Consumer<String> trouble) {
        return new Supervisor(Optional.ofNullable(environment.get(SOCKET)).filter(_ -> Linux.isAvailable()), trouble);
    }

    /** Tells that the service has started. Not for virtual threads, like {@link #reload} and {@link #stopping}. */
    void ready() {
        send("READY=1");
    }

    /** Runs {@code reload}, and tells when it begins and ends. */
    void reload(Runnable reload) {
        // the clock of System.nanoTime is CLOCK_MONOTONIC, from the JDK's beginnings on Linux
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

    /** Has {@code systemctl status} show a line. It is left out where the manager has too much to read already. Any thread. */
    void status(String line) {
        socket.ifPresent(address -> {
            try {
                UnixDatagram.offer(address, ("STATUS=" + PrintableText.of(line) + "\n").getBytes(UTF_8));
            } catch (IOException | IllegalArgumentException e) {
                // "ready" says so, once
            }
        });
    }

    private void send(String state) {
        socket.ifPresent(address -> {
            try {
                UnixDatagram.send(address, (state + "\n").getBytes(UTF_8));
            } catch (IOException | IllegalArgumentException e) {
                trouble.accept("the service manager was not told "
                        + state.lines().findFirst().orElse("") + ": " + OneLine.of(e));
            }
        });
    }
}
