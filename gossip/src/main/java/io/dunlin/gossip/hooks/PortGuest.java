package io.dunlin.gossip.hooks;

import java.nio.channels.SocketChannel;

/** The server of another protocol on gossip's TCP port. No method may block. */
public interface PortGuest {
    /** Returns whether a connection that starts with this byte belongs to this server. */
    boolean claims(int firstByte);

    /**
     * Takes ownership of a connection.
     *
     * @param channel a connection that has no valid selection key
     * @param alreadyRead the bytes that the caller has read from it
     */
    void accept(SocketChannel channel, byte[] alreadyRead);
}
