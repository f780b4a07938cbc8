package io.dunlin.links.protocol;

import io.dunlin.links.streams.ByteStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the {@link Frames} that a link receives. All links read into one buffer, from which packets are delivered in
 * place. A link keeps only the incomplete frame at the end of a read. Not thread-safe.
 */
public final class FrameReader {
    private final SessionCipher cipher;
    private final boolean isAuthenticated;
    private final LinkMemory.Account account;
    private final Receiver receiver;
    private byte[] partialFrame = new byte[0];
    private int partialLength;

    /** The message that is being reassembled; null if there is none, or if it is being discarded. */
    private byte @Nullable [] message;

    private int missingBytes;

    /** Receives the content of frames. */
    public interface Receiver {
        void packet(MemorySegment segment, long offset, int length);

        void message(byte[] message);

        /** Called instead of {@link #message} if the memory budget has no room for it. */
        void messageDropped();

        void ping();

        void proofs(byte[] proofs) throws ProtocolException;
    }

    public FrameReader(Handshake.Session session, LinkMemory memory, Receiver receiver) {
        this.cipher = session.receiving();
        this.isAuthenticated = session.proofs().isAuthenticated();
        this.account = memory.newAccount(isAuthenticated);
        this.receiver = receiver;
    }

    /** Reads once, and delivers the complete frames. Returns the number of bytes read, or -1 at the end. */
    public int read(ByteStream stream, LinkMemory.Buffer buffer) throws IOException {
        ByteBuffer bytes = buffer.bytes().clear().put(partialFrame, 0, partialLength);
        int count = stream.read(bytes);
        if (count <= 0) {
            return count;
        }
        int end = bytes.position();
        int offset = 0;
        while (end - offset >= Frames.HEADER_LENGTH) {
            byte type = bytes.get(offset);
            int length = bytes.getChar(offset + 1);
            checkHeader(type, length);
            int body = offset + Frames.HEADER_LENGTH;
            if (length > end - body) {
                break;
            }
            if (type == Frames.PACKET) {
                receiver.packet(buffer.segment(), body, length);
            } else {
                byte[] ciphertext = new byte[length];
                bytes.get(body, ciphertext);
                dispatch(ByteBuffer.wrap(cipher.decrypt(ciphertext)));
            }
            offset = body + length;
        }
        partialLength = end - offset;
        if (partialLength > partialFrame.length) {
            partialFrame = new byte[Math.min(2 * partialLength, Frames.HEADER_LENGTH + Frames.MAX_PACKET)];
        }
        bytes.get(offset, partialFrame, 0, partialLength);
        return count;
    }

    private void checkHeader(byte type, int length) throws ProtocolException {
        boolean isValid = type == Frames.PACKET
                ? isAuthenticated && length > 0
                : type == Frames.ENCRYPTED && length > SessionCipher.TAG_LENGTH;
        if (!isValid) {
            throw new ProtocolException("the peer sent an invalid frame of type " + type + " and " + length + " bytes");
        }
    }

    private void dispatch(ByteBuffer content) throws ProtocolException {
        switch (content.get()) {
            case Frames.PING -> receiver.ping();
            case Frames.PROOFS -> {
                byte[] proofs = new byte[content.remaining()];
                content.get(proofs);
                receiver.proofs(proofs);
            }
            case Frames.FIRST_FRAGMENT -> {
                beginMessage(content);
                append(content);
            }
            case Frames.NEXT_FRAGMENT -> {
                if (missingBytes == 0) {
                    throw new ProtocolException("the peer sent a fragment outside a message");
                }
                append(content);
            }
            default -> {} // A pong, like a subtype of a later version, only shows that the peer is alive.
        }
    }

    private void beginMessage(ByteBuffer content) throws ProtocolException {
        if (missingBytes > 0 || content.remaining() < Integer.BYTES) {
            throw new ProtocolException("the peer sent an invalid start of a message");
        }
        int length = content.getInt();
        if (length < 0 || length > Frames.MAX_MESSAGE) {
            throw new ProtocolException("the peer sent a message of " + Integer.toUnsignedString(length)
                    + " bytes: the maximum is " + Frames.MAX_MESSAGE);
        }
        missingBytes = length;
        if (!account.reserve(length)) {
            receiver.messageDropped();
            return;
        }
        try {
            message = new byte[length];
        } catch (OutOfMemoryError e) { // The reservation must be returned, and the link can skip the message.
            account.release(length);
            receiver.messageDropped();
        }
    }

    private void append(ByteBuffer fragment) throws ProtocolException {
        int length = fragment.remaining();
        if (length > missingBytes) {
            throw new ProtocolException("the peer sent a fragment beyond the end of its message");
        }
        missingBytes -= length;
        byte[] current = message;
        if (current != null) {
            fragment.get(current, current.length - missingBytes - length, length);
            if (missingBytes == 0) {
                release();
                receiver.message(current);
            }
        }
    }

    /** Returns the memory of an incomplete message to the budget. */
    public void release() {
        if (message != null) {
            account.release(message.length);
            message = null;
        }
    }
}
