package io.dunlin.links.streams;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * TLS on a TCP connection. A read returns everything that has been received and fits into the target, so a caller that
 * was left with spare room may wait for the selector. The stream ends without a {@code close_notify} alert, because the
 * protocols inside it detect truncation themselves.
 */
public final class TlsStream implements SocketStream {
    /** The number of records per system call on a stream that carries packets. */
    private static final int BULK_RECORDS = 4;

    /** The engine queues an answer to each key update, so a peer that never reads could otherwise fill the heap. */
    private static final int MAX_UNANSWERED_RECORDS = 16;

    /**
     * The number of records at the start of a stream that are kept small. The JDK uses the CPU's AES instructions only
     * in code that has been called some thousand times. With full records, the first hundred megabytes would be slow.
     */
    private static final int SMALL_RECORDS = 20_000;

    private static final int SMALL_RECORD_BYTES = 1024;

    private final SocketChannel channel;
    private final SSLEngine engine;
    private final int recordSize;

    // Between calls, each buffer holds its pending bytes from its position to its limit.
    private final ByteBuffer decrypted;
    private ByteBuffer received;
    private ByteBuffer unsent;

    private long sentRecords;
    private int unansweredRecords;
    private boolean isAtEnd;

    private TlsStream(SocketChannel channel, SSLEngine engine) {
        this.channel = channel;
        this.engine = engine;
        this.recordSize = engine.getSession().getPacketBufferSize();
        this.decrypted = ByteBuffer.allocate(recordSize).flip();
        this.received = ByteBuffer.allocate(recordSize).flip();
        this.unsent = ByteBuffer.allocate(recordSize).flip();
    }

    /** Performs the TLS handshake on a blocking channel. */
    public static TlsStream open(SocketChannel channel, SSLEngine engine) throws IOException {
        var stream = new TlsStream(channel, engine);
        stream.handshake();
        return stream;
    }

    private void handshake() throws IOException {
        engine.beginHandshake();
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> {
                    wrap(ByteBuffer.allocate(0));
                    flush();
                }
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    if (!unwrap() && (isAtEnd || fill() < 0)) {
                        throw new EOFException("the peer closed the connection during the TLS handshake");
                    }
                }
                case FINISHED, NOT_HANDSHAKING -> {
                    return;
                }
            }
        }
    }

    /** Enlarges the buffers for bulk transfers. Must not be called during a read or a write. */
    public void enlargeBuffers() {
        received = ByteBuffer.allocate(BULK_RECORDS * recordSize).put(received).flip();
        unsent = ByteBuffer.allocate(BULK_RECORDS * recordSize).put(unsent).flip();
    }

    @Override
    public SocketChannel channel() {
        return channel;
    }

    @Override
    public Socket asSocket() throws IOException {
        return new StreamSocket(this);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int start = target.position();
        boolean hasFilled = false;
        while (target.hasRemaining()) {
            if (decrypted.hasRemaining()) {
                int length = Math.min(decrypted.remaining(), target.remaining());
                target.put(decrypted.array(), decrypted.position(), length);
                decrypted.position(decrypted.position() + length);
            } else if (unwrap()) {
                checkPostHandshake();
            } else if (isAtEnd || (channel.isBlocking() ? target.position() > start : hasFilled)) {
                break;
            } else {
                hasFilled = true;
                isAtEnd = fill() < 0;
            }
        }
        return isAtEnd && target.position() == start ? -1 : target.position() - start;
    }

    /** Returns whether the end of the stream has been received, which no selector reports after a TLS alert. */
    public boolean isAtEnd() {
        return isAtEnd;
    }

    private void checkPostHandshake() throws SSLException {
        HandshakeStatus status = engine.getHandshakeStatus();
        if (status == HandshakeStatus.NEED_TASK) {
            throw new SSLException("the peer tried to renegotiate TLS");
        }
        if (status != HandshakeStatus.NEED_WRAP) {
            unansweredRecords = 0;
        } else if (!decrypted.hasRemaining() && ++unansweredRecords > MAX_UNANSWERED_RECORDS) {
            throw new SSLException("the peer sent too many TLS key updates");
        }
    }

    /** Processes one record. Returns false if no complete record has been received. */
    private boolean unwrap() throws SSLException {
        if (isAtEnd || !received.hasRemaining()) {
            return false;
        }
        SSLEngineResult result;
        try {
            result = engine.unwrap(received, decrypted.compact());
        } finally {
            decrypted.flip();
        }
        return switch (result.getStatus()) {
            case OK -> result.bytesConsumed() > 0;
            case BUFFER_UNDERFLOW -> false;
            case BUFFER_OVERFLOW -> throw oversizedRecord();
            case CLOSED -> {
                isAtEnd = true;
                yield false;
            }
        };
    }

    private int fill() throws IOException {
        received.compact();
        try {
            if (!received.hasRemaining()) {
                throw oversizedRecord();
            }
            if (!channel.isBlocking()) {
                return channel.read(received);
            }
            // Unlike the channel, its socket observes the read timeout.
            int length =
                    channel.socket().getInputStream().read(received.array(), received.position(), received.remaining());
            received.position(received.position() + Math.max(length, 0));
            return length;
        } finally {
            received.flip();
        }
    }

    private SSLException oversizedRecord() {
        return new SSLException("the peer sent a TLS record of more than " + recordSize + " bytes");
    }

    @Override
    public boolean write(ByteBuffer source) throws IOException {
        while (flush()) {
            if (!source.hasRemaining()) {
                return true;
            }
            wrap(source);
        }
        return false;
    }

    /** Fills the empty send buffer with records. */
    private void wrap(ByteBuffer source) throws SSLException {
        unsent.clear();
        try {
            do {
                SSLEngineResult result = wrapRecord(source);
                if (result.bytesProduced() == 0 && (source.hasRemaining() || engine.isOutboundDone())) {
                    throw new SSLException("the TLS connection cannot send: " + result.getStatus());
                }
            } while (source.hasRemaining() && unsent.remaining() >= recordSize);
        } finally {
            unsent.flip();
        }
    }

    private SSLEngineResult wrapRecord(ByteBuffer source) throws SSLException {
        int limit = source.limit();
        if (sentRecords++ < SMALL_RECORDS) {
            source.limit(Math.min(limit, source.position() + SMALL_RECORD_BYTES));
        }
        try {
            return engine.wrap(source, unsent);
        } finally {
            source.limit(limit);
        }
    }

    private boolean flush() throws IOException {
        if (unsent.hasRemaining()) {
            channel.write(unsent);
        }
        return !unsent.hasRemaining();
    }
}
