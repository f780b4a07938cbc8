package io.dunlin.lb.dns.upstream.internal;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements DNS message framing over TCP. Each message is preceded by a two-byte length (RFC 1035 section 4.2.2, RFC
 * 7766 section 8).
 */
public final class StreamMessages {
    /** The size of the length prefix, in bytes. */
    public static final int PREFIX = 2;

    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final int MAX_LENGTH = 65_535;
    /**
     * The initial buffer size. The buffer grows as data arrives, because a peer can announce a large length and never
     * send the data.
     */
    private static final int INITIAL_BUFFER_SIZE = 4096;

    private StreamMessages() {}

    /**
     * Prepends the length prefix to a message, so that both can be sent with a single write. Two writes would produce
     * two TCP segments, which some servers mishandle.
     */
    public static byte[] framed(byte[] message, int length) {
        if (length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "DNS message of " + length + " bytes is too long: the maximum is " + MAX_LENGTH);
        }
        var framed = new byte[PREFIX + length];
        framed[0] = (byte) (length >>> 8);
        framed[1] = (byte) length;
        System.arraycopy(message, 0, framed, PREFIX, length);
        return framed;
    }

    /**
     * Reads the next message. The timeout applies to the whole message.
     *
     * @return the message, or null if the peer closed the connection or the timeout elapsed
     * @throws IOException if the connection was closed in the middle of a message
     */
    public static byte @Nullable [] read(Socket socket, long timeoutNanos, LongSupplier nanoClock) throws IOException {
        long end = nanoClock.getAsLong() + timeoutNanos;
        byte[] prefix = read(socket, PREFIX, end, nanoClock);
        return prefix == null ? null : read(socket, (prefix[0] & 0xff) << 8 | prefix[1] & 0xff, end, nanoClock);
    }

    private static byte @Nullable [] read(Socket socket, int length, long end, LongSupplier nanoClock)
            throws IOException {
        InputStream in = socket.getInputStream();
        var bytes = new byte[Math.min(length, INITIAL_BUFFER_SIZE)];
        int have = 0;
        while (have < length) {
            if (have == bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.min(length, 2 * bytes.length));
            }
            long left = (end - nanoClock.getAsLong()) / NANOS_PER_MILLI;
            if (left <= 0) {
                return null;
            }
            socket.setSoTimeout((int) Math.min(left, Integer.MAX_VALUE));
            int read;
            try {
                read = in.read(bytes, have, bytes.length - have);
            } catch (SocketTimeoutException e) {
                return null;
            }
            if (read < 0) {
                if (have > 0) {
                    throw new EOFException("connection closed in the middle of a DNS message");
                }
                return null;
            }
            have += read;
        }
        return bytes;
    }
}
