package com.example.tls;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** One small message at a time and its echo, or a stream of large messages to the server, on the JDK's blocking sockets. */
final class SocketApplication implements Application {
    private static final int MESSAGE_BYTES = 64;
    private static final int CHUNK_BYTES = 1 << 16;
    private static final byte WANTS_ECHO = 1;

    private final String host;
    private final int port;
    private final boolean isStream;
    private Socket socket;

    SocketApplication(String host, int port, boolean isStream) {
        this.isStream = isStream;
        this.host = host;
        this.port = port;
    }

    private static SSLContext context() throws IOException, GeneralSecurityException {
        var context = SSLContext.getInstance("TLSv1.3");
        context.init(Security.keys().getKeyManagers(), Security.trust().getTrustManagers(), null);
        return context;
    }

    @Override
    public void serve() throws IOException, GeneralSecurityException {
        ServerSocket listener =
                Security.IS_TLS ? context().getServerSocketFactory().createServerSocket(port) : new ServerSocket(port);
        var thread = new Thread(() -> serve(listener));
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(ServerSocket listener) {
        try (listener;
                Socket client = listener.accept()) {
            client.setTcpNoDelay(true);
            var message = new byte[isStream ? CHUNK_BYTES : MESSAGE_BYTES];
            while (client.getInputStream().readNBytes(message, 0, message.length) == message.length) {
                if (message[0] == WANTS_ECHO) {
                    client.getOutputStream().write(message);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void connect() throws IOException, GeneralSecurityException {
        socket = Security.IS_TLS ? context().getSocketFactory().createSocket(host, port) : new Socket(host, port);
        if (socket instanceof SSLSocket secure) {
            secure.setEnabledCipherSuites(new String[] {Security.CIPHER_SUITE});
        }
        socket.setTcpNoDelay(true);
    }

    @Override
    public double measure(String load, double seconds) throws IOException {
        InputStream in = socket.getInputStream();
        OutputStream out = socket.getOutputStream();
        var message = new byte[isStream ? CHUNK_BYTES : MESSAGE_BYTES];
        long start = System.nanoTime();
        long count = 0;
        do {
            if (isStream) {
                out.write(message);
            } else {
                exchange(in, out, message);
            }
            count++;
        } while (System.nanoTime() - start < seconds * 1e9);
        exchange(in, out, message); // This waits until the server has read everything.
        return (count + 1) * (isStream ? 8e9 * CHUNK_BYTES : 1e9) / (System.nanoTime() - start);
    }

    private static void exchange(InputStream in, OutputStream out, byte[] message) throws IOException {
        message[0] = WANTS_ECHO;
        out.write(message);
        if (in.readNBytes(message, 0, message.length) != message.length) {
            throw new EOFException("The server has closed the connection");
        }
    }
}
