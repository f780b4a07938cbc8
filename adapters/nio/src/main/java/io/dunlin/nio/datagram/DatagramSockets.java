package io.dunlin.nio.datagram;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.MulticastSocket;
import java.nio.channels.spi.SelectorProvider;

/** Opens the objects to which a plain {@link DatagramSocket} or {@link MulticastSocket} delegates under the agent. */
public final class DatagramSockets {
    private DatagramSockets() {}

    /**
     * Opens an unbound socket that has no channel, and that is not closed when a platform thread is interrupted.
     *
     * @param provider an {@link io.dunlin.nio.OverlaySelectorProvider}
     */
    public static MulticastSocket open(SelectorProvider provider) throws IOException {
        var channel = (OverlayDatagramChannel) provider.openDatagramChannel();
        try {
            return channel.toPlainSocket();
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Returns whether the private fields of {@code java.net} are accessible. If they are not, {@link #open} calls a
     * constructor that creates a delegate, so it must not be used to create delegates.
     */
    public static boolean canBeDelegates() {
        return JavaNetAccess.INSTANCE != null;
    }
}
