package io.dunlin.cluster.rpc;

import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.common.threads.AcceptLoop;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** A manager's RPC server. Each connection has a thread, which serves one call at a time. */
public final class RpcServer implements Closeable {
    /** The maximum number of unauthenticated connections. A legitimate peer authenticates within milliseconds. */
    static final int MAX_UNAUTHENTICATED = 64;

    private static final Duration UNAUTHENTICATED_TIMEOUT = Duration.ofSeconds(10);

    /** The idle timeout of an authenticated connection, after which the peer must reconnect. */
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration FRAME_TIMEOUT = Duration.ofSeconds(10);

    /** The content type of a TLS handshake record, with which every RPC connection starts. */
    private static final int TLS_HANDSHAKE = 0x16;

    private final Supervisor supervisor;
    private final Listener listener;
    private final Supplier<SSLContext> tls;
    private final Supplier<Handler> handlers;
    private final Tunnels tunnels;
    private final UnauthenticatedConnections<Socket> unauthenticated =
            new UnauthenticatedConnections<>(MAX_UNAUTHENTICATED);
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Quotas quotas = new Quotas(FRAME_TIMEOUT);
    private volatile boolean isClosed;

    /** The server's port. Closing it ends a pending {@code accept}. */
    interface Listener extends AcceptLoop.Source<Socket>, Closeable {
        InetSocketAddress address();
    }

    /** An authenticated caller, whose connections count against its node's quota. */
    public record Client(String node, boolean isManager) {}

    /** Serves the calls of one connection. */
    public interface Handler {
        /**
         * Identifies the caller, or returns empty if it has no valid certificate. Unauthenticated callers may send only
         * small frames.
         *
         * @param presented the caller's certificate; empty if it presented none
         */
        Optional<Client> identify(Optional<X509Certificate> presented);

        /**
         * Serves a request and returns the response.
         *
         * @param presented the caller's certificate; empty if it presented none
         * @throws RejectedException if the request is rejected
         */
        byte[] handle(Optional<X509Certificate> presented, byte[] request) throws IOException;
    }

    private RpcServer(
            Supervisor supervisor,
            Listener listener,
            Supplier<SSLContext> tls,
            Supplier<Handler> handlers,
            Tunnels tunnels) {
        this.tunnels = tunnels;
        this.supervisor = supervisor;
        this.listener = listener;
        this.tls = tls;
        this.handlers = handlers;
    }

    /**
     * Starts a server.
     *
     * @param tls supplies the context for each new connection, because certificates are renewed
     * @param handlers creates a handler for each connection
     * @param tunnels is offered the connections of other protocols
     * @throws IOException if the address cannot be bound
     */
    public static RpcServer open(
            Supervisor supervisor,
            InetSocketAddress address,
            Supplier<SSLContext> tls,
            Supplier<Handler> handlers,
            Tunnels tunnels)
            throws IOException {
        return serve(supervisor, SelectingListener.bind(address), tls, handlers, tunnels);
    }

    static RpcServer serve(
            Supervisor supervisor,
            Listener listener,
            Supplier<SSLContext> tls,
            Supplier<Handler> handlers,
            Tunnels tunnels)
            throws IOException {
        boolean isStarted = false;
        try {
            var server = new RpcServer(supervisor, listener, tls, handlers, tunnels);
            supervisor
                    .loop(
                            "dunlin-rpc-accept",
                            Loop.OnFailure.RESTART,
                            new AcceptLoop<>(() -> !server.isClosed, listener, server::admit))
                    .start();
            isStarted = true;
            return server;
        } finally {
            if (!isStarted) {
                listener.close();
            }
        }
    }

    public InetSocketAddress address() {
        return listener.address();
    }

    private void admit(Socket plain) throws IOException {
        boolean isDispatched = false;
        try {
            open.add(plain);
            if (isClosed) {
                // close() may have missed this connection. Left open, it would keep answering for a stopped manager,
                // and the caller would never reconnect to the manager that replaces it.
                plain.close();
                return;
            }
            unauthenticated.add(plain, plain.getInetAddress()).ifPresent(RpcServer::disconnect);
            var _ = supervisor.spawn("dunlin-rpc-connection", () -> dispatch(plain));
            isDispatched = true;
        } finally {
            if (!isDispatched) {
                forget(plain);
            }
        }
    }

    private void dispatch(Socket plain) {
        boolean isTakenOver = false;
        try {
            plain.setSoTimeout((int) UNAUTHENTICATED_TIMEOUT.toMillis());
            int firstByte = plain.getInputStream().read();
            if (firstByte == TLS_HANDSHAKE) {
                serve(plain, firstByte);
            } else if (firstByte >= 0) {
                forget(plain);
                isTakenOver = tunnels.accept(plain, firstByte);
            }
        } catch (IOException _) {
            // The connection was closed or timed out, or the peer does not speak this protocol.
        } finally {
            forget(plain);
            if (!isTakenOver) {
                disconnect(plain);
            }
        }
    }

    private void forget(Socket plain) {
        open.remove(plain);
        unauthenticated.remove(plain);
    }

    private static void disconnect(Socket plain) {
        try {
            plain.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a connection", e);
        }
    }

    private void serve(Socket plain, int firstByte) throws IOException {
        try (Link link = Link.accept(plain, firstByte, tls.get(), UNAUTHENTICATED_TIMEOUT)) {
            Handler handler = handlers.get();
            Optional<X509Certificate> presented = link.certificate();
            Optional<Client> client = handler.identify(presented);
            // A small frame is enough for joining: a certificate signing request and a join token take less than 1 KiB.
            while (client.isEmpty()) {
                link.send(reply(handler, presented, link.receive(Quotas.SMALL_FRAME)));
            }
            unauthenticated.remove(plain);
            link.timeout(IDLE_TIMEOUT);
            try (Quotas.Permit ticket = quotas.admit(client.get(), plain)) {
                while (true) {
                    int length = link.receiveLength(ticket.maxFrame());
                    ticket.beginCall(length);
                    link.send(reply(handler, presented, link.receiveBody(length)));
                    ticket.endCall();
                }
            }
        }
    }

    private static byte[] reply(Handler handler, Optional<X509Certificate> presented, byte[] request)
            throws IOException {
        try {
            return Link.encodeResponse(handler.handle(presented, request));
        } catch (RejectedException e) {
            return Link.encodeRejection(e);
        } catch (MalformedBytesException e) {
            return Link.encodeRejection(new RejectedException(
                    RejectionCode.UNKNOWN_REQUEST,
                    "this manager cannot parse the request, so upgrade it: " + e.getMessage()));
        }
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        listener.close();
        for (Socket each : open) {
            each.close();
        }
    }
}
