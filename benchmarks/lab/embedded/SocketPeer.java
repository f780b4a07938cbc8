import io.dunlin.overlay.Overlay;
import java.io.EOFException;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSocketFactory;

/**
 * One end of the script "library". The arguments are "tls" or "overlay", its own address and the server's. The client reads lines
 * of the form "stream|requests THREADS MILLISECONDS", runs that load, and prints its bytes or requests per second.
 */
public final class SocketPeer {
    private static final int PORT = 7000;
    private static final int MAX_WRITE = 128 << 10;

    /** The first byte of a connection that carries a stream. That of a request is its response's length in tens of bytes. */
    private static final byte STREAM = 0;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SocketFactory sockets;
    private final ServerSocketFactory listeners;
    private final String server;

    private SocketPeer(SocketFactory sockets, ServerSocketFactory listeners, String server) {
        this.sockets = sockets;
        this.listeners = listeners;
        this.server = server;
    }

    public static void main(String[] arguments) throws Exception {
        boolean isServer = arguments[1].equals(arguments[2]);
        SocketPeer peer;
        if (arguments[0].equals("tls")) {
            peer = new SocketPeer(SSLSocketFactory.getDefault(), SSLServerSocketFactory.getDefault(), arguments[2]);
        } else {
            var builder = Overlay.named(isServer ? "server" : "client")
                    .address(arguments[1])
                    .key(HexFormat.of().parseHex(System.getenv("LAB_KEY")));
            Overlay overlay = (isServer ? builder : builder.join(arguments[2])).start();
            peer = new SocketPeer(overlay.socketFactory(), overlay.serverSocketFactory(), "server");
        }
        if (isServer) {
            peer.serve();
        } else {
            peer.runCommands();
        }
    }

    private void serve() throws IOException {
        try (ServerSocket listener = listeners.createServerSocket(PORT, 1024)) {
            System.out.println("ready");
            while (true) {
                Socket socket = listener.accept();
                threads.execute(() -> respond(socket));
            }
        }
    }

    private static void respond(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            var buffer = new byte[2048];
            while (socket.getInputStream().read(buffer) > 0 && buffer[0] != STREAM) {
                socket.getOutputStream().write(buffer, 0, 10 * buffer[0]);
            }
            if (buffer[0] == STREAM) {
                var large = new byte[MAX_WRITE];
                while (socket.getInputStream().read(large) > 0) {}
            }
        } catch (IOException e) {
            e.printStackTrace();
        }
    }

    private void runCommands() throws Exception {
        System.out.println("ready");
        for (var input = new Scanner(System.in); input.hasNext(); ) {
            boolean isStream = input.next().equals("stream");
            int count = input.nextInt();
            long duration = input.nextLong() * 1_000_000;
            long start = System.nanoTime();
            Callable<Long> load = () -> isStream ? stream(start + duration) : request(start + duration);
            long total = 0;
            for (Future<Long> each : threads.invokeAll(Collections.nCopies(count, load))) {
                total += each.get();
            }
            System.out.println(total * 1e9 / (System.nanoTime() - start));
        }
    }

    /** Returns the number of bytes, after the server has read them all. */
    private long stream(long end) throws IOException {
        try (Socket socket = sockets.createSocket(server, PORT)) {
            var zeros = new byte[MAX_WRITE];
            long sent = 0;
            while (sent == 0 || System.nanoTime() - end < 0) {
                int length = ThreadLocalRandom.current().nextInt(16 << 10, MAX_WRITE + 1);
                socket.getOutputStream().write(zeros, 0, length);
                sent += length;
            }
            socket.shutdownOutput();
            socket.getInputStream().read();
            return sent;
        }
    }

    private long request(long end) throws IOException {
        try (Socket socket = sockets.createSocket(server, PORT)) {
            socket.setTcpNoDelay(true);
            var random = ThreadLocalRandom.current();
            var buffer = new byte[1000];
            long count = 0;
            for (; count == 0 || System.nanoTime() - end < 0; count++) {
                buffer[0] = (byte) random.nextInt(10, 101);
                int length = 10 * buffer[0];
                socket.getOutputStream().write(buffer, 0, random.nextInt(50, 251));
                if (socket.getInputStream().readNBytes(buffer, 0, length) < length) {
                    throw new EOFException("the server has closed the connection");
                }
            }
            return count;
        }
    }
}
