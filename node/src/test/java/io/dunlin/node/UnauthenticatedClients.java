package io.dunlin.node;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Unauthenticated clients of the gossip TCP port. Each opens a stream, sends all but the last byte of a large message,
 * and waits. Closed streams are reopened.
 */
final class UnauthenticatedClients implements AutoCloseable {
    /** The message type that precedes the length of an encrypted message. */
    private static final byte ENCRYPTED = 10;

    private static final int MESSAGE = 6 << 20;
    private static final int CHUNK = 64 << 10;

    /** The delay before reconnecting. It allows about 2,000 streams per second without saturating the machine. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private final NetworkNamespace host;
    private final InetSocketAddress target;
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentHashMap<Socket, Boolean> open = new ConcurrentHashMap<>();
    private final AtomicInteger opened = new AtomicInteger();
    private volatile boolean isClosed;

    private UnauthenticatedClients(NetworkNamespace host, InetSocketAddress target) {
        this.host = host;
        this.target = target;
    }

    static UnauthenticatedClients start(NamespaceLab lab, String host, InetSocketAddress target, int streams) {
        var strangers = new UnauthenticatedClients(NetworkNamespace.of(lab.path(host)), target);
        for (int i = 0; i < streams; i++) {
            strangers.threads.add(
                    Thread.ofPlatform().name("stranger-" + i).daemon().start(strangers::run));
        }
        return strangers;
    }

    private void run() {
        var chunk = new byte[CHUNK];
        while (!isClosed) {
            try (Socket socket = host.call(() -> new Socket(target.getAddress(), target.getPort()))) {
                open.put(socket, true);
                opened.incrementAndGet();
                hold(socket, chunk);
            } catch (IOException e) {
                LockSupport.parkNanos(PAUSE_NANOS); // closed by the other side, or by close()
            }
        }
    }

    private void hold(Socket socket, byte[] chunk) throws IOException {
        try {
            var out = socket.getOutputStream();
            out.write(ByteBuffer.allocate(5).put(ENCRYPTED).putInt(MESSAGE).array());
            for (int left = MESSAGE - 1; left > 0; left -= CHUNK) {
                out.write(chunk, 0, Math.min(left, CHUNK));
            }
            int end = socket.getInputStream().read();
            throw new IOException("closed: " + end);
        } finally {
            open.remove(socket);
        }
    }

    /** Returns the number of streams opened so far. */
    int opened() {
        return opened.get();
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                for (Socket socket : open.keySet()) {
                    socket.close();
                }
                try {
                    thread.join(10);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }
    }
}
