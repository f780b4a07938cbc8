package io.dunlin.cluster.rpc;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.identity.Untrusted;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A TLS connection that carries frames: length (4) │ bytes. One thread reads, any thread writes. */
public final class Link implements Closeable {
    /** A state with all its endpoints is the largest thing that is sent. */
    public static final int MOST_BYTES = 64 << 20;

    private final String other;
    private final Socket plain;
    private final SSLSocket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    private Link(String other, Socket plain, SSLSocket socket) throws IOException {
        this.other = other;
        this.plain = plain;
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        this.out = new DataOutputStream(socket.getOutputStream());
    }

    /**
     * Connects to a manager, and makes sure that it is one.
     *
     * @param patience for each step
     * @throws Untrusted if it is not of the swarm
     * @throws IOException if it is not reached. The message has its address
     */
    public static Link connect(InetSocketAddress to, SSLContext tls, Duration patience) throws IOException {
        String other = to.getHostString() + ":" + to.getPort();
        var plain = new Socket();
        try {
            plain.connect(to, (int) patience.toMillis());
            return begin(
                    other,
                    plain,
                    (SSLSocket) tls.getSocketFactory().createSocket(plain, to.getHostString(), to.getPort(), true),
                    true,
                    patience);
        } catch (IOException e) {
            plain.close();
            throw untrusted(e)
                    .orElseGet(() -> new IOException("manager " + other + " is not reached: " + e.getMessage(), e));
        }
    }

    private static Optional<IOException> untrusted(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Untrusted found) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    /** Takes a connection that somebody has made. */
    static Link accept(Socket plain, SSLContext tls, Duration patience) throws IOException {
        var socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, null, true);
        return begin(plain.getRemoteSocketAddress().toString(), plain, socket, false, patience);
    }

    private static Link begin(String other, Socket plain, SSLSocket socket, boolean isClient, Duration patience)
            throws IOException {
        plain.setTcpNoDelay(true);
        plain.setSoTimeout((int) patience.toMillis());
        socket.setUseClientMode(isClient);
        socket.setSSLParameters(Tls.parameters());
        socket.startHandshake();
        return new Link(other, plain, socket);
    }

    /** What the other side shows; empty: nothing. */
    public Optional<X509Certificate> certificate() {
        try {
            return Optional.of((X509Certificate) socket.getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    void patience(Duration patience) throws IOException {
        socket.setSoTimeout((int) patience.toMillis());
    }

    /** Sends a frame that is not answered. */
    public synchronized void send(byte[] frame) throws IOException {
        out.writeInt(frame.length);
        out.write(frame);
        out.flush();
    }

    byte[] receive(int most) throws IOException {
        return receiveBody(receiveLength(most));
    }

    /** Waits for the next frame, and returns its length. */
    int receiveLength(int most) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > most) {
            throw new IOException(
                    other + " sends a frame of " + Integer.toUnsignedString(length) + " bytes: allowed are " + most);
        }
        return length;
    }

    byte[] receiveBody(int length) throws IOException {
        byte[] frame = in.readNBytes(length); // takes memory for what has come, not for what was promised
        if (frame.length < length) {
            throw new EOFException(other + " ended in the middle of a frame");
        }
        return frame;
    }

    static byte[] answer(byte @Nullable [] content, String refusal) {
        var out = new ByteWriter().flag(content != null);
        return (content == null ? out.text(refusal) : out.raw(content)).toBytes();
    }

    /**
     * Asks, and waits for the answer. One call at a time.
     *
     * @throws Refused if the other side does not do it
     * @throws IOException if it does not answer: whether it did it is open
     */
    public ByteReader call(byte[] question, Duration patience) throws IOException {
        patience(patience);
        send(question);
        try {
            var reply = new ByteReader(receive(MOST_BYTES));
            if (!reply.flag()) {
                throw new Refused(reply.text());
            }
            return new ByteReader(reply.raw());
        } catch (MalformedBytes e) {
            throw new IOException("manager " + other + " answers what this version does not know: " + e.getMessage());
        }
    }

    /** Closes the connection without TLS's goodbye, which could block if the other side is gone. Frames have lengths, so a cut one is noticed. */
    @Override
    public void close() throws IOException {
        plain.close();
    }

    @Override
    public String toString() {
        return other;
    }
}
