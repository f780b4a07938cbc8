package io.dunlin.cluster.rpc;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.identity.UntrustedPeerException;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/**
 * A TLS connection that carries frames, each prefixed with a 4-byte length. Only one thread may read; any thread may
 * write.
 */
public final class Link implements Closeable {
    /** The maximum frame size. The largest message is a snapshot of the cluster state. */
    public static final int MAX_FRAME_BYTES = 64 << 20;

    /** The most bytes of a frame that are copied, to be written together with its length. */
    private static final int FIRST_WRITE_BYTES = 8 << 10;

    private final String peer;
    private final Socket plain;
    private final SSLSocket socket;
    private final DataInputStream in;
    private final OutputStream out;

    private final boolean isTunneled;

    private Link(String peer, Socket plain, SSLSocket socket, boolean isTunneled) throws IOException {
        this.isTunneled = isTunneled;
        this.peer = peer;
        this.plain = plain;
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        this.out = socket.getOutputStream();
    }

    /**
     * Connects to a manager and authenticates it.
     *
     * @param timeout the timeout for connecting, and for each read of the handshake
     * @throws UntrustedPeerException if the peer does not belong to the swarm
     * @throws IOException if the manager is unreachable; the message includes its address
     */
    public static Link connect(InetSocketAddress to, SSLContext tls, Duration timeout) throws IOException {
        return connect(interruptibleSocket(), to, tls, timeout);
    }

    /** Returns a socket that an interrupt of its thread closes, which only that of a channel does. */
    static Socket interruptibleSocket() throws IOException {
        return SocketChannel.open().socket();
    }

    /** Connects with an unconnected socket, which another thread may close to abort the attempt. */
    static Link connect(Socket plain, InetSocketAddress to, SSLContext tls, Duration timeout) throws IOException {
        return open(plain, to, tls, timeout, false);
    }

    /** Authenticates the manager at the other end of a {@linkplain Tunnels tunnel}. */
    static Link inside(Socket tunnel, InetSocketAddress to, SSLContext tls, Duration timeout) throws IOException {
        return open(tunnel, to, tls, timeout, true);
    }

    private static Link open(Socket plain, InetSocketAddress to, SSLContext tls, Duration timeout, boolean isTunneled)
            throws IOException {
        String peer = to.getHostString() + ":" + to.getPort();
        try {
            if (!isTunneled) {
                plain.connect(to, (int) timeout.toMillis());
            }
            var socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, to.getHostString(), to.getPort(), true);
            handshake(plain, socket, true, timeout);
            return new Link(peer, plain, socket, isTunneled);
        } catch (IOException e) {
            plain.close();
            throw untrusted(e)
                    .orElseGet(() -> new IOException("manager " + peer + " is unreachable: " + e.getMessage(), e));
        }
    }

    private static Optional<IOException> untrusted(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UntrustedPeerException found) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    /** Performs the server side of the TLS handshake on an accepted connection, whose first byte has been read. */
    static Link accept(Socket plain, int firstByte, SSLContext tls, Duration timeout) throws IOException {
        var consumed = new ByteArrayInputStream(new byte[] {(byte) firstByte});
        SSLSocket socket;
        try {
            socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, consumed, true);
        } catch (UnsupportedOperationException _) {
            // That method is optional, and Conscrypt lacks it.
            socket = (SSLSocket) tls.getSocketFactory()
                    .createSocket(new RewoundSocket(plain, firstByte), null, plain.getPort(), true);
        }
        handshake(plain, socket, false, timeout);
        return new Link(String.valueOf(plain.getRemoteSocketAddress()), plain, socket, false);
    }

    private static void handshake(Socket plain, SSLSocket socket, boolean isClient, Duration timeout)
            throws IOException {
        plain.setTcpNoDelay(true);
        plain.setSoTimeout((int) timeout.toMillis());
        socket.setUseClientMode(isClient);
        socket.setSSLParameters(Tls.parameters());
        socket.startHandshake();
    }

    /** Returns whether the connection runs inside a tunnel, so that its address need not be that of the manager. */
    public boolean isTunneled() {
        return isTunneled;
    }

    /** Returns the peer's certificate; empty if it presented none, or a malformed one. */
    public Optional<X509Certificate> certificate() {
        try {
            return Optional.of(Tls.reparse(socket.getSession().getPeerCertificates()[0]));
        } catch (SSLPeerUnverifiedException | GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    void timeout(Duration timeout) throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
    }

    /** Sends a frame without waiting for a response. */
    public synchronized void send(byte[] frame) throws IOException {
        // The length shares a TLS record with the start of the frame, so that a small frame wakes the peer only once.
        int head = Math.min(frame.length, FIRST_WRITE_BYTES);
        out.write(ByteBuffer.allocate(Integer.BYTES + head)
                .putInt(frame.length)
                .put(frame, 0, head)
                .array());
        out.write(frame, head, frame.length - head);
        out.flush();
    }

    byte[] receive(int maxBytes) throws IOException {
        return receiveBody(receiveLength(maxBytes));
    }

    /** Waits for the next frame, and returns its length. */
    int receiveLength(int maxBytes) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > maxBytes) {
            throw new IOException(peer + " sent a frame of " + Integer.toUnsignedString(length)
                    + " bytes: the maximum is " + maxBytes);
        }
        return length;
    }

    byte[] receiveBody(int length) throws IOException {
        // readNBytes allocates memory as data arrives, so a bogus length cannot force a large allocation.
        byte[] frame = in.readNBytes(length);
        if (frame.length < length) {
            throw new EOFException(peer + " closed the connection in the middle of a frame");
        }
        return frame;
    }

    static byte[] encodeResponse(byte[] content) {
        return new ByteWriter().bool(true).byteArray(content).toBytes();
    }

    static byte[] encodeRejection(RejectedException rejection) {
        return rejection.writeTo(new ByteWriter().bool(false)).toBytes();
    }

    /**
     * Sends a request and waits for the response. Only one call may be in progress.
     *
     * @throws RejectedException if the peer rejects the request
     * @throws IOException if there is no response; the request may or may not have taken effect
     */
    public ByteReader call(byte[] request, Duration timeout) throws IOException {
        timeout(timeout);
        send(request);
        try {
            var reply = new ByteReader(receive(MAX_FRAME_BYTES));
            if (!reply.bool()) {
                throw RejectedException.read(reply);
            }
            return new ByteReader(reply.byteArray());
        } catch (MalformedBytesException e) {
            throw new IOException(
                    "manager " + peer + " sent a response that this version cannot parse: " + e.getMessage());
        }
    }

    /**
     * Closes the connection without sending a TLS close_notify, which could block if the peer is unreachable. Frames
     * are length-prefixed, so truncation is still detected.
     */
    @Override
    public void close() throws IOException {
        plain.close();
    }

    @Override
    public String toString() {
        return peer;
    }
}
