package io.dunlin.cluster.rpc;

import io.dunlin.cluster.bytes.MalformedBytes;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** A manager's RPC server. Each connection has a virtual thread, which serves one call at a time. */
public final class RpcServer implements Closeable {
    /**
     * The maximum number of unauthenticated connections. Beyond it the oldest one is closed; a legitimate peer
     * authenticates within milliseconds.
     */
    private static final int MOST_STRANGERS = 64;

    private static final Duration PATIENCE_WITH_STRANGERS = Duration.ofSeconds(10);

    /** The idle timeout of an authenticated connection, after which the peer must reconnect. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final Duration FRAME_TIMEOUT = Duration.ofSeconds(10);

    /** The delay after a failed accept. Without free file descriptors, accept fails at once and the loop would spin. */
    static final Duration ACCEPT_BACKOFF = Duration.ofMillis(100);

    private final ServerSocket server;
    private final Supplier<SSLContext> tls;
    private final Supplier<Callee> callees;
    private final Deque<Socket> strangers = new ArrayDeque<>(); // guarded by itself
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Quotas quotas = new Quotas(FRAME_TIMEOUT);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile String trouble = "";

    /** The node whose quota a connection counts against. */
    public record Client(String node, boolean isManager) {}

    /** Serves the calls of one connection. */
    public interface Callee {
        /**
         * Identifies the caller; empty if it has no valid certificate, which limits it to small frames.
         *
         * @param shown the caller's certificate; empty if it presented none
         */
        Optional<Client> identify(Optional<X509Certificate> shown);

        /**
         * Serves a request and returns the response.
         *
         * @param shown the caller's certificate; empty if it presented none
         * @throws Refused if the request is refused
         */
        byte[] answer(Optional<X509Certificate> shown, byte[] question) throws IOException;
    }

    private RpcServer(ServerSocket server, Supplier<SSLContext> tls, Supplier<Callee> callees) {
        this.server = server;
        this.tls = tls;
        this.callees = callees;
    }

    /**
     * Starts a server.
     *
     * @param tls supplies the context for each new connection, because certificates are renewed
     * @param callees creates a handler for each connection
     * @throws IOException if the address cannot be bound
     */
    public static RpcServer open(InetSocketAddress at, Supplier<SSLContext> tls, Supplier<Callee> callees)
            throws IOException {
        var server = new ServerSocket();
        try {
            server.bind(at);
        } catch (IOException e) {
            server.close();
            throw new IOException(
                    "cannot listen on " + at.getHostString() + ":" + at.getPort() + ": " + e.getMessage(), e);
        }
        return serve(server, tls, callees);
    }

    static RpcServer serve(ServerSocket server, Supplier<SSLContext> tls, Supplier<Callee> callees) {
        var gate = new RpcServer(server, tls, callees);
        Thread.ofVirtual().name("dunlin-gate").start(gate::run);
        return gate;
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    /** Returns why connections cannot be accepted; empty if they can. */
    public String trouble() {
        return trouble;
    }

    private void run() {
        while (!server.isClosed()) {
            try {
                Socket plain = server.accept();
                trouble = "";
                open.add(plain);
                admit(plain);
                Thread.ofVirtual().name("dunlin-link").start(() -> serve(plain));
            } catch (IOException e) {
                if (server.isClosed()) {
                    return;
                }
                trouble = "this manager cannot accept connections: " + e.getMessage();
                if (isClosedAfterBackoff()) {
                    return;
                }
            }
        }
    }

    private boolean isClosedAfterBackoff() {
        try {
            return closed.await(ACCEPT_BACKOFF.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void admit(Socket plain) throws IOException {
        synchronized (strangers) {
            strangers.add(plain);
            if (strangers.size() > MOST_STRANGERS) {
                strangers.remove().close();
            }
        }
    }

    private void isKnown(Socket plain) {
        synchronized (strangers) {
            strangers.remove(plain);
        }
    }

    private void serve(Socket plain) {
        try (plain;
                Link link = Link.accept(plain, tls.get(), PATIENCE_WITH_STRANGERS)) {
            Callee callee = callees.get();
            Optional<X509Certificate> shown = link.certificate();
            Optional<Client> client = callee.identify(shown);
            while (client.isEmpty()) { // A signing request with a token takes less than 1 KiB.
                link.send(reply(callee, shown, link.receive(Quotas.SMALL_FRAME)));
            }
            isKnown(plain);
            link.patience(PATIENCE);
            try (Quotas.Ticket ticket = quotas.admit(client.get(), plain)) {
                while (true) {
                    int length = link.receiveLength(ticket.maxFrame());
                    ticket.beginCall(length);
                    link.send(reply(callee, shown, link.receiveBody(length)));
                    ticket.endCall();
                }
            }
        } catch (IOException e) {
            // The connection was closed or timed out, or the peer does not speak this protocol.
        } finally {
            open.remove(plain);
            isKnown(plain);
        }
    }

    private static byte[] reply(Callee callee, Optional<X509Certificate> shown, byte[] question) throws IOException {
        try {
            return Link.answer(callee.answer(shown, question), "");
        } catch (Refused e) {
            return Link.answer(null, String.valueOf(e.getMessage()));
        } catch (MalformedBytes e) {
            return Link.answer(null, "this manager cannot parse the request, so upgrade it: " + e.getMessage());
        }
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() throws IOException {
        server.close();
        closed.countDown();
        for (Socket each : open) {
            each.close();
        }
    }
}
