package io.dunlin.engine.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads HTTP messages from a blocking channel. For one thread at a time.
 *
 * <p>Netty's decoder is run one step at a time on this reader's buffer. It therefore never looks beyond the message
 * that was asked for, and the bytes that follow an upgrade remain available to {@link #readRaw}.
 */
public final class MessageReader {
    private static final int INITIAL_BUFFER = 2048;

    /** The size to which the buffer grows while a fast sender keeps it full. */
    private static final int BULK_BUFFER = 16 * 1024;

    /** The limit on a chunk's size line or on trailers, which the decoder would allow to be as large as a head. */
    private static final int MAX_FRAMING_BYTES = 4096;

    private final ReadableByteChannel channel;
    private final Decoder decoder;
    private final ByteBuf buffer = Unpooled.buffer(INITIAL_BUFFER);
    private final List<Object> decoded = new ArrayList<>();
    private boolean isInBody;
    private boolean wasFilled;
    private boolean isAtEnd;

    private MessageReader(ReadableByteChannel channel, Decoder decoder) {
        this.channel = channel;
        this.decoder = decoder;
    }

    /** Returns a reader whose messages are {@code HttpRequest}s. */
    public static MessageReader ofRequests(ReadableByteChannel channel) {
        return new MessageReader(channel, Decoder.ofRequests());
    }

    /** Returns a reader of the {@code HttpResponse}s to one request with the given method. */
    public static MessageReader ofResponses(ReadableByteChannel channel, String method) {
        return new MessageReader(channel, Decoder.ofResponses(method));
    }

    /**
     * Reads the start line and headers of the next message, or returns null if the stream ends first. The body of the
     * previous message must have been read.
     *
     * @throws MalformedMessageException if the message is malformed or exceeds a limit
     */
    public @Nullable HttpMessage readHead() throws IOException {
        if (buffer.capacity() > INITIAL_BUFFER && !buffer.isReadable()) {
            buffer.clear().capacity(INITIAL_BUFFER);
            wasFilled = false;
        }
        var head = (HttpMessage) next();
        isInBody = head != null;
        if (!decoded.isEmpty() && decoded.getFirst().equals(LastHttpContent.EMPTY_LAST_CONTENT)) {
            decoded.removeFirst();
            isInBody = false;
        }
        return head;
    }

    /** Returns whether a part of the current message's body is still unread. */
    public boolean isInBody() {
        return isInBody;
    }

    /** Returns the next part of the body, which is valid until the next call to this reader, or null at its end. */
    public @Nullable ByteBuffer readPart() throws IOException {
        while (isInBody) {
            if (!(next() instanceof HttpContent content)) {
                throw new EOFException("the connection was closed in the middle of a message");
            }
            isInBody = !(content instanceof LastHttpContent);
            ByteBuffer part = content.content().nioBuffer();
            content.release(); // the part is a slice of the buffer, which this reader keeps
            if (part.hasRemaining()) {
                return part;
            }
        }
        return null;
    }

    /** Returns the rest of the body as a stream. */
    public InputStream body() {
        return new InputStream() {
            private @Nullable ByteBuffer part;

            @Override
            public int read() throws IOException {
                ByteBuffer bytes = current();
                return bytes == null ? -1 : bytes.get() & 0xff;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                Objects.checkFromIndexSize(offset, length, target.length);
                if (length == 0) {
                    return 0;
                }
                ByteBuffer bytes = current();
                if (bytes == null) {
                    return -1;
                }
                int count = Math.min(length, bytes.remaining());
                bytes.get(target, offset, count);
                return count;
            }

            private @Nullable ByteBuffer current() throws IOException {
                if (part == null || !part.hasRemaining()) {
                    part = readPart();
                }
                return part;
            }
        };
    }

    /**
     * Returns the next bytes without decoding them, or null at the end of the stream. They are valid until the next
     * call to this reader.
     */
    public @Nullable ByteBuffer readRaw() throws IOException {
        if (!awaitInput()) {
            return null;
        }
        ByteBuffer bytes = buffer.internalNioBuffer(buffer.readerIndex(), buffer.readableBytes());
        buffer.skipBytes(buffer.readableBytes());
        return bytes;
    }

    /** Blocks until there is unread input, and returns false if the stream ends instead. */
    public boolean awaitInput() throws IOException {
        return buffer.isReadable() || fill();
    }

    private @Nullable HttpObject next() throws IOException {
        int consumed = 0;
        while (decoded.isEmpty()) {
            int before = buffer.readableBytes();
            if (before > 0) {
                decoder.step(buffer, decoded);
            }
            int unread = buffer.readableBytes();
            consumed += before - unread;
            if (isInBody && decoded.isEmpty() && unread == before && consumed + unread > MAX_FRAMING_BYTES) {
                throw new MalformedMessageException(new CorruptedFrameException());
            }
            if (decoded.isEmpty() && unread == before && !fill()) {
                if (isInBody) {
                    decoder.finish(buffer, decoded); // a response without a length ends with the connection
                }
                if (decoded.isEmpty()) {
                    return null;
                }
            }
        }
        var object = (HttpObject) decoded.removeFirst();
        if (object.decoderResult().isFailure()) {
            throw new MalformedMessageException(object.decoderResult().cause());
        }
        return object;
    }

    /** Reads more input. The decoder's limit on the length of a line bounds the growth of the buffer. */
    private boolean fill() throws IOException {
        if (isAtEnd) {
            return false;
        }
        buffer.discardReadBytes();
        if (!buffer.isWritable() || (wasFilled && buffer.capacity() < BULK_BUFFER)) {
            buffer.capacity(buffer.capacity() * 2);
        }
        int count = channel.read(buffer.internalNioBuffer(buffer.writerIndex(), buffer.writableBytes()));
        isAtEnd = count < 0;
        buffer.writerIndex(buffer.writerIndex() + Math.max(count, 0));
        wasFilled = !buffer.isWritable();
        return !isAtEnd;
    }
}
