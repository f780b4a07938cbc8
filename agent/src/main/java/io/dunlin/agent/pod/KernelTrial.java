package io.dunlin.agent.pod;

import io.dunlin.kubernetes.routing.ProxyTrials.Outcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;

/** Opens a connection through the kernel, and closes it at once. */
final class KernelTrial {
    /** The kernel repeats a SYN after a second, by which time it could reach a member that has become ready. */
    private static final int TIMEOUT_MILLIS = 900;

    private KernelTrial() {}

    static Outcome run(InetSocketAddress target) {
        try (var channel = SocketChannel.open()) {
            channel.socket().connect(target, TIMEOUT_MILLIS);
            return Outcome.ACCEPTED;
        } catch (SocketTimeoutException _) {
            return Outcome.UNKNOWN;
        } catch (IOException _) {
            return Outcome.REFUSED; // The program's own connection would fail in the same way.
        }
    }
}
