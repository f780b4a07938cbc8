package io.dunlin.agent.patch.streams;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.IllegalBlockingModeException;
import java.nio.channels.SocketChannel;
import java.util.Objects;

/**
 * The result of {@code Channels.newInputStream} for the agent's socket channels. Thread-safe.
 *
 * <p>For any socket channel but its own, the JDK's input and output streams hold the same lock while they block. A
 * thread that waits for a response would keep another from writing the request. This stream takes no lock.
 */
public final class ChannelInput extends InputStream {
    private final SocketChannel channel;

    public ChannelInput(SocketChannel channel) {
        this.channel = channel;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        if (!channel.isBlocking()) {
            throw new IllegalBlockingModeException();
        }
        return channel.read(ByteBuffer.wrap(into, offset, length));
    }

    @Override
    public int available() throws IOException {
        return channel.socket().getInputStream().available();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
