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

/** One small message at a time and its echo, on the JDK's blocking sockets. */
final class EchoApplication implements Application {
    private static final int MESSAGE_BYTES = 64;

    private final String host;
    private final int port;
    private Socket socket;

    EchoApplication(String host, int port) {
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
        Thread.ofPlatform().daemon().start(() -> echo(listener));
    }

    private static void echo(ServerSocket listener) {
        try (listener;
                Socket client = listener.accept()) {
            client.setTcpNoDelay(true);
            client.getInputStream().transferTo(client.getOutputStream());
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
        var message = new byte[MESSAGE_BYTES];
        long start = System.nanoTime();
        long count = 0;
        do {
            exchange(in, out, message);
            count++;
        } while (System.nanoTime() - start < seconds * 1e9);
        return count * 1e9 / (System.nanoTime() - start);
    }

    private static void exchange(InputStream in, OutputStream out, byte[] message) throws IOException {
        out.write(message);
        if (in.readNBytes(message, 0, message.length) != message.length) {
            throw new EOFException("The server has closed the connection");
        }
    }
}
