package io.dunlin.node.state.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.wire.Bytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The envelope that carries a key rotation message as a gossip user message. It includes the sender's name, which
 * gossip does not provide:
 * <pre>
 * magic "dk" (2) │ version (1) │ sender: length (1), name │ receiver: length (1), name │ content
 * </pre>
 *
 * @param from the sender's name, which is not authenticated. Any cluster member could forge it, so a swarm's
 *     nodes sign their key exchanges
 * @param to the recipient
 * @param content a message of {@link io.dunlin.ipsec.rotation.internal.Rotation}. If it is empty, the sender asks the recipient
 *     to put their key agreement first. Only a node that announces support is sent that
 */
public record KeyMessage(String from, String to, Bytes content) {
    private static final short MAGIC = 0x646b;
    private static final byte VERSION = 1;
    private static final int HEADER = 3;
    private static final int MAX_NAME = 255;

    /**
     * The maximum message length in bytes, about twice that of the longest valid message. The limit bounds memory
     * use, because thousands of messages may be queued and a gossip stream can deliver messages of up to 20 MiB.
     */
    private static final int MAX_LENGTH = 2048;

    public Bytes encode() {
        byte[] sender = from.getBytes(UTF_8);
        byte[] receiver = to.getBytes(UTF_8);
        byte[] message = content.array();
        var bytes = ByteBuffer.allocate(HEADER + 2 + sender.length + receiver.length + message.length);
        bytes.putShort(MAGIC).put(VERSION);
        bytes.put((byte) sender.length).put(sender);
        bytes.put((byte) receiver.length).put(receiver);
        return Bytes.wrap(bytes.put(message).array());
    }

    /** Decodes a message, or returns null if the bytes are malformed. */
    static @Nullable KeyMessage decode(Bytes message) {
        var bytes = ByteBuffer.wrap(message.array());
        if (bytes.remaining() > MAX_LENGTH
                || bytes.remaining() < HEADER
                || bytes.getShort() != MAGIC
                || bytes.get() != VERSION) {
            return null;
        }
        String from = name(bytes);
        String to = name(bytes);
        if (from == null || to == null) {
            return null;
        }
        var content = new byte[bytes.remaining()];
        bytes.get(content);
        return new KeyMessage(from, to, Bytes.wrap(content));
    }

    private static @Nullable String name(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
            return null;
        }
        int length = bytes.get() & MAX_NAME;
        if (length > bytes.remaining()) {
            return null;
        }
        var name = new byte[length];
        bytes.get(name);
        return new String(name, UTF_8);
    }
}
