package io.dunlin.links.protocol;

import io.dunlin.links.streams.ByteStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the {@link Frames} of a link, and writes them to a non-blocking stream: keepalives and key proofs first, then
 * messages, then packets.
 *
 * <p>Thread-safe. A data-path thread writes its own packets while the socket has room, which saves a wake-up for each
 * batch. Once the socket is full, only the event loop writes. The lock is never held while waiting, and
 * {@link #offerMessage} does not take it, so a virtual thread that is denied a carrier cannot delay the data path.
 */
public final class FrameWriter {
    /** The approximate memory used by a waiting message besides its content, in bytes. */
    private static final int MESSAGE_OVERHEAD = 64;

    /** Keeps a large message from delaying the other links on the event loop. */
    private static final int MAX_FRAMES_PER_WRITE = 16;

    private final ByteStream stream;
    private final SessionCipher cipher;
    private final LongSupplier nanoTime;
    private final LinkMemory.Account account;
    private final Queue<byte[]> messages = new ConcurrentLinkedQueue<>();
    private volatile boolean isReleased;

    // Guarded by this.
    private final PacketQueue packets;
    private final ByteBuffer noFrame = ByteBuffer.allocate(0);
    private ByteBuffer frame = noFrame;
    private byte @Nullable [] message;
    private int messageOffset;
    private byte @Nullable [] proofs;
    private boolean owesPing;
    private boolean owesPong;
    private boolean isBlocked;
    private boolean hasOfferedPackets;
    private @Nullable IOException failure;

    public FrameWriter(ByteStream stream, Handshake.Session session, LinkMemory memory, LongSupplier nanoTime) {
        this.stream = stream;
        this.cipher = session.sending();
        this.nanoTime = nanoTime;
        this.account = memory.newAccount(session.proofs().isAuthenticated());
        this.packets = new PacketQueue(memory);
    }

    /** Queues a message for the next {@link #write}. Returns false if it is too large for the format or the budget. */
    public boolean offerMessage(byte[] content) {
        if (content.length > Frames.MAX_MESSAGE || !account.reserve((long) content.length + MESSAGE_OVERHEAD)) {
            return false;
        }
        messages.add(content);
        if (isReleased) {
            discardMessages();
            return false;
        }
        return true;
    }

    /** Copies a packet to the queue. Returns false if there is no room. */
    public synchronized boolean offerPacket(MemorySegment segment, long offset, int length) {
        hasOfferedPackets = true;
        return !isReleased && packets.offer(segment, offset, length);
    }

    /** Returns whether packets have been offered since the last call. */
    public synchronized boolean pollOfferedPackets() {
        boolean result = hasOfferedPackets;
        hasOfferedPackets = false;
        return result;
    }

    public synchronized void ping() {
        owesPing = true;
    }

    public synchronized void pong() {
        owesPong = true;
    }

    /** Queues key proofs, which replace any that have not been sent yet. */
    public synchronized void proofs(byte[] latest) {
        proofs = latest;
    }

    /**
     * Starts sending the queued packets. Returns true if the caller must arrange for a call to {@link #write}.
     *
     * @param mayWrite whether the calling thread may write to the stream itself
     */
    public synchronized boolean flushPackets(boolean mayWrite) {
        if (packets.isEmpty()) {
            return false;
        }
        if (isBlocked) {
            packets.checkDelay(nanoTime.getAsLong());
            return false;
        }
        try {
            isBlocked = !mayWrite || !packets.writeAll(stream);
        } catch (IOException e) {
            failure = e;
            isBlocked = true;
        }
        return isBlocked;
    }

    /** Writes what is queued. Returns false if it must be called again when the stream is writable. */
    public synchronized boolean write() throws IOException {
        if (failure != null) {
            throw failure;
        }
        isBlocked = !(packets.finishFrame(stream) && writeEncryptedFrames() && packets.writeAll(stream));
        return !isBlocked;
    }

    private boolean writeEncryptedFrames() throws IOException {
        for (int i = 0; i < MAX_FRAMES_PER_WRITE && stream.write(frame); i++) {
            byte[] content = nextContent();
            if (content == null) {
                frame = noFrame;
                return true;
            }
            byte[] body = cipher.encrypt(content);
            frame = ByteBuffer.allocate(Frames.HEADER_LENGTH + body.length)
                    .put(Frames.ENCRYPTED)
                    .putShort((short) body.length)
                    .put(body)
                    .flip();
        }
        return false;
    }

    private byte @Nullable [] nextContent() {
        if (owesPing || owesPong) {
            // Any frame answers a ping, so a ping also serves as a pong.
            byte[] content = {owesPing ? Frames.PING : Frames.PONG};
            owesPing = false;
            owesPong = false;
            return content;
        }
        if (proofs != null) {
            byte[] content = ByteBuffer.allocate(1 + proofs.length)
                    .put(Frames.PROOFS)
                    .put(proofs)
                    .array();
            proofs = null;
            return content;
        }
        if (message == null) {
            message = messages.poll();
            messageOffset = 0;
        }
        return message == null ? null : nextFragment(message);
    }

    private byte[] nextFragment(byte[] whole) {
        int length = Math.min(Frames.MAX_FRAGMENT, whole.length - messageOffset);
        ByteBuffer content = messageOffset == 0
                ? ByteBuffer.allocate(1 + Integer.BYTES + length)
                        .put(Frames.FIRST_FRAGMENT)
                        .putInt(whole.length)
                : ByteBuffer.allocate(1 + length).put(Frames.NEXT_FRAGMENT);
        content.put(whole, messageOffset, length);
        messageOffset += length;
        if (messageOffset == whole.length) {
            releaseMessage(whole);
            message = null;
        }
        return content.array();
    }

    /** Discards the queued frames, returns their memory, and rejects further offers. */
    public synchronized void release() {
        isReleased = true;
        packets.clear();
        if (message != null) {
            releaseMessage(message);
            message = null;
        }
        discardMessages();
    }

    private void discardMessages() {
        for (byte[] each = messages.poll(); each != null; each = messages.poll()) {
            releaseMessage(each);
        }
    }

    private void releaseMessage(byte[] content) {
        account.release((long) content.length + MESSAGE_OVERHEAD);
    }
}
