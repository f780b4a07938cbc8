package io.dunlin.kubernetes.pairs;

import io.dunlin.links.protocol.Handshake;
import io.dunlin.links.protocol.KeyProofs;
import io.dunlin.links.protocol.SessionCipher;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encrypted messages on a TCP connection, each after its length in two bytes. The channel blocks during the handshake,
 * but not afterwards. Any thread may send, and one at a time may receive.
 */
final class MessageChannel {
    private static final int MAX_FRAME = Message.MAX_LENGTH + 16;

    private final SocketChannel channel;
    private final SessionCipher sending;
    private final SessionCipher receiving;
    private final KeyProofs proofs;
    private final ByteBuffer length = ByteBuffer.allocate(Character.BYTES);
    private @Nullable ByteBuffer frame;
    private @Nullable Runnable onNextMessage;

    MessageChannel(SocketChannel channel, Handshake.Session keys) {
        this.channel = channel;
        this.sending = keys.sending();
        this.receiving = keys.receiving();
        this.proofs = keys.proofs();
    }

    /** Returns whether this end no longer has the key that the peer has proven in the handshake. */
    synchronized boolean isKeyRemoved() {
        var _ = proofs.refresh(); // The next handshake proves the new keys, so they need not be sent.
        return !proofs.hasCommonKey();
    }

    /** Returns whether the machine has been restored from a snapshot, so that no key of this session may be used again. */
    boolean isRestored() {
        return sending.isRestored();
    }

    SocketChannel channel() {
        return channel;
    }

    /** Sends a message. Messages are rare and small, so a full socket buffer is a failure. */
    synchronized void send(Message message) throws IOException {
        byte[] sealed = sending.encrypt(Message.encode(message));
        var bytes = ByteBuffer.allocate(Character.BYTES + sealed.length);
        channel.write(bytes.putChar((char) sealed.length).put(sealed).flip());
        if (bytes.hasRemaining()) {
            throw new IOException("the peer has stopped reading its messages");
        }
    }

    /** Makes {@link #receive} run a task before it returns the next message. Only the thread that receives may call this. */
    void onNextMessage(Runnable task) {
        onNextMessage = task;
    }

    /** Reads what has arrived of the next message, and returns it if it is complete and of a known type. */
    Optional<Message> receive() throws IOException {
        if (frame == null) {
            if (!fill(length)) {
                return Optional.empty();
            }
            int bytes = length.getChar(0);
            if (bytes > MAX_FRAME) {
                throw new ProtocolException(
                        "the peer sent a message of " + bytes + " bytes: the maximum is " + MAX_FRAME);
            }
            frame = ByteBuffer.allocate(bytes);
            length.clear();
        }
        ByteBuffer current = frame;
        if (!fill(current)) {
            return Optional.empty();
        }
        frame = null;
        var sealed = new byte[current.capacity()];
        current.get(0, sealed);
        Optional<Message> message = Message.decode(receiving.decrypt(sealed));
        Runnable task = onNextMessage;
        if (task != null) {
            onNextMessage = null;
            task.run();
        }
        return message;
    }

    private boolean fill(ByteBuffer buffer) throws IOException {
        if (channel.read(buffer) < 0) {
            throw new EOFException("the peer closed the connection");
        }
        return !buffer.hasRemaining();
    }
}
