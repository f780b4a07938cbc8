package com.example.tls;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** One small message at a time and its echo, or streams of large messages to the server, on the JDK's blocking sockets. */
final class SocketApplication implements Application {
    private static final int MESSAGE_BYTES = 64;
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int STREAMS = 8;
    private static final byte WANTS_ECHO = 1;

    private final String host;
    private final int port;
    private final boolean isStream;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        var thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    });
    private final List<Socket> streams = new ArrayList<>();
    private Socket echo;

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
        threads.execute(() -> accept(listener));
    }

    private void accept(ServerSocket listener) {
        try (listener) {
            while (true) {
                Socket client = listener.accept();
                threads.execute(() -> serve(client));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            var message = new byte[new DataInputStream(client.getInputStream()).readInt()];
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
        echo = connect(MESSAGE_BYTES);
        while (isStream && streams.size() < STREAMS) {
            streams.add(connect(CHUNK_BYTES));
        }
    }

    private Socket connect(int messageBytes) throws IOException, GeneralSecurityException {
        Socket socket =
                Security.IS_TLS ? context().getSocketFactory().createSocket(host, port) : new Socket(host, port);
        if (socket instanceof SSLSocket secure) {
            secure.setEnabledCipherSuites(new String[] {Security.CIPHER_SUITE});
        }
        socket.setTcpNoDelay(true);
        new DataOutputStream(socket.getOutputStream()).writeInt(messageBytes);
        return socket;
    }

    @Override
    public double measure(String load, double seconds) throws IOException, ExecutionException, InterruptedException {
        long start = System.nanoTime();
        long end = start + (long) (seconds * 1e9);
        if (!isStream) {
            return roundTrips(end).count() * 1e9 / (System.nanoTime() - start);
        }
        List<Future<Long>> running = streams.stream()
                .limit(load.equals("streams") ? STREAMS : 1)
                .map(socket -> threads.submit(() -> stream(socket, end)))
                .toList();
        long[] nanos = load.equals("beside-stream") ? roundTrips(end).sorted().toArray() : new long[0];
        long bytes = 0;
        for (Future<Long> each : running) {
            bytes += each.get();
        }
        return nanos.length > 0 ? 1e9 / nanos[nanos.length * 99 / 100] : bytes * 8e9 / (System.nanoTime() - start);
    }

    /** Returns the duration of each round trip, in nanoseconds. */
    private LongStream roundTrips(long end) throws IOException {
        var message = new byte[MESSAGE_BYTES];
        LongStream.Builder durations = LongStream.builder();
        long now = System.nanoTime();
        do {
            long before = now;
            exchange(echo, message);
            now = System.nanoTime();
            durations.add(now - before);
        } while (now - end < 0);
        return durations.build();
    }

    /** Returns the number of bytes sent. */
    private static long stream(Socket socket, long end) throws IOException {
        OutputStream out = socket.getOutputStream();
        var message = new byte[CHUNK_BYTES];
        long count = 0;
        do {
            out.write(message);
            count++;
        } while (System.nanoTime() - end < 0);
        exchange(socket, message); // This waits until the server has read everything.
        return (count + 1) * CHUNK_BYTES;
    }

    private static void exchange(Socket socket, byte[] message) throws IOException {
        message[0] = WANTS_ECHO;
        socket.getOutputStream().write(message);
        if (socket.getInputStream().readNBytes(message, 0, message.length) != message.length) {
            throw new EOFException("The server has closed the connection");
        }
    }
}
