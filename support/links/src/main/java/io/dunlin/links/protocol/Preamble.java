package io.dunlin.links.protocol;

import io.dunlin.links.streams.ByteStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The first exchange on a connection, in which the client asks for a service:
 * <pre>
 *   client:  0xD1 'L' 'N' 'K' | version, 1 | service: 1 link, 2 manager
 *   server:  0xD1 'A' 'C' 'K' | {@link Status}
 * </pre>
 * The first byte is not one of memberlist's message types, its label marker, or a TLS record type, so these connections
 * can share a port with either protocol. The client sends nothing more until it has the answer.
 */
public final class Preamble {
    public static final int FIRST_BYTE = 0xD1;

    private static final byte[] REQUEST = {(byte) FIRST_BYTE, 'L', 'N', 'K'};
    private static final byte[] ANSWER = {(byte) FIRST_BYTE, 'A', 'C', 'K'};
    private static final int LENGTH = REQUEST.length + 2;
    private static final int VERSION = 1;

    /** What a client can ask for. */
    public enum Service {
        /** A {@link Handshake} follows, and then frames. */
        LINK(1),
        /** The rest of the connection is passed on to a manager of the server's swarm. */
        MANAGER(2);

        private final int code;

        Service(int code) {
            this.code = code;
        }
    }

    private Preamble() {}

    /**
     * Asks for a service, and waits until it is granted.
     *
     * @throws RefusedException if the server refuses
     * @throws ProtocolException if the server speaks another protocol
     */
    public static void request(ByteStream stream, Service service) throws IOException {
        stream.writeFully(REQUEST, new byte[] {VERSION, (byte) service.code});
        for (byte expected : ANSWER) {
            if ((byte) stream.readByte() != expected) {
                throw new ProtocolException("the peer answered in another protocol");
            }
        }
        Status.expectOk(stream);
    }

    /**
     * Reads a request, which the caller must then {@linkplain #answer answer}.
     *
     * @param alreadyRead the bytes that were read to recognize the protocol
     * @throws RefusedException if the version or the service is unknown; the client has been told
     */
    public static Service read(ByteStream stream, byte[] alreadyRead) throws IOException {
        if (alreadyRead.length > LENGTH) {
            throw new ProtocolException("the client did not wait for the answer to its preamble");
        }
        byte[] request = Arrays.copyOf(alreadyRead, LENGTH);
        for (int i = 0; i < LENGTH; i++) {
            if (i >= alreadyRead.length) {
                request[i] = (byte) stream.readByte();
            }
            if (i < REQUEST.length && request[i] != REQUEST[i]) {
                throw new ProtocolException("the client speaks another protocol");
            }
        }
        for (Service service : Service.values()) {
            if (request[LENGTH - 2] == VERSION && request[LENGTH - 1] == service.code) {
                return service;
            }
        }
        throw refuse(stream, Status.UNSUPPORTED);
    }

    /** Grants the request. */
    public static void answer(ByteStream stream) throws IOException {
        stream.writeFully(ANSWER, Status.OK.encode());
    }

    /** Returns the answer that refuses any request. */
    public static ByteBuffer refusal(Status status) {
        return ByteBuffer.allocate(ANSWER.length + 1)
                .put(ANSWER)
                .put(status.encode())
                .flip();
    }

    /** Refuses the request, and returns an exception for the caller to throw. */
    public static RefusedException refuse(ByteStream stream, Status status) throws IOException {
        stream.writeFully(ANSWER, status.encode());
        return new RefusedException(status);
    }
}
