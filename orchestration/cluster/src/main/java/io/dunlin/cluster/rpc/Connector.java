package io.dunlin.cluster.rpc;

import io.dunlin.cluster.identity.UntrustedPeerException;
import io.dunlin.common.threads.BlockingThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/**
 * Connects a node to a manager, given the address of any member. Nothing tells what listens at an address, so it takes
 * these steps, and remembers the addresses that need a tunnel. Thread-safe.
 *
 * <ol>
 *   <li>It dials the address as a manager's port.
 *   <li>If that fails, or if there is a proxy and the connection is not established quickly, it opens a {@linkplain
 *       Tunnels tunnel} too.
 *   <li>The first connection on which a manager has been authenticated wins, and the other one is closed.
 * </ol>
 */
public final class Connector {
    /** The head start of the direct connection, as recommended by RFC 8305. */
    private static final Duration HEAD_START = Duration.ofMillis(250);

    /** A tunnel needs more round trips than a direct connection, and two hops. */
    private static final Duration MIN_TUNNEL_TIMEOUT = Duration.ofSeconds(5);

    private final Tunnels tunnels;
    private final Set<InetSocketAddress> tunneled = ConcurrentHashMap.newKeySet();

    private interface Attempt {
        Link connect() throws IOException;
    }

    public Connector(Tunnels tunnels) {
        this.tunnels = tunnels;
    }

    /**
     * Connects to a manager and authenticates it.
     *
     * @param timeout the timeout for connecting, and for each read of the handshake
     * @throws UntrustedPeerException if the peer does not belong to the swarm
     * @throws IOException if no manager is reachable at the address; the message includes it
     */
    public Link connect(InetSocketAddress to, SSLContext tls, Duration timeout) throws IOException {
        if (tunnels.equals(Tunnels.NONE)) {
            return Link.connect(to, tls, timeout);
        }
        if (tunneled.remove(to)) { // After a failure, the next call tries both again.
            Link link = tunnel(to, tls, timeout, new CompletableFuture<>());
            tunneled.add(to);
            return link;
        }
        var winner = new CompletableFuture<Link>();
        Socket socket = Link.interruptibleSocket();
        try {
            Link link = race(to, tls, timeout, socket, winner);
            if (link.isTunneled()) {
                tunneled.add(to);
                socket.close();
            }
            return link;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            socket.close();
            if (!winner.cancel(false) && winner.state() == CompletableFuture.State.SUCCESS) {
                winner.resultNow().close();
            }
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Skips the direct attempt for the next connection to an address, which is known to be a gossip port. */
    public void expectTunnel(InetSocketAddress member) {
        tunneled.add(member);
    }

    private Link race(
            InetSocketAddress to, SSLContext tls, Duration timeout, Socket socket, CompletableFuture<Link> winner)
            throws IOException, InterruptedException {
        CompletableFuture<IOException> directFailure = start(() -> Link.connect(socket, to, tls, timeout), winner);
        CompletableFuture<Object> direct = CompletableFuture.anyOf(winner, directFailure);
        try {
            if (!tunnels.hasProxyFor(to) || isDone(direct, HEAD_START) || socket.isConnected()) {
                if (direct.get() instanceof Link link) {
                    return link;
                }
            }
            var opened = new CompletableFuture<Socket>();
            CompletableFuture<IOException> tunnelFailure = start(() -> tunnel(to, tls, timeout, opened), winner);
            var _ = directFailure.thenAcceptBoth(
                    tunnelFailure,
                    (first, second) -> winner.completeExceptionally(explain(to, first, second, opened.isDone())));
            return winner.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    private static boolean isDone(CompletableFuture<?> attempt, Duration time)
            throws InterruptedException, ExecutionException {
        try {
            var _ = attempt.get(time.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        }
    }

    /** Runs an attempt on its own thread. The returned future completes only if the attempt fails. */
    private static CompletableFuture<IOException> start(Attempt attempt, CompletableFuture<Link> winner) {
        var failure = new CompletableFuture<IOException>();
        BlockingThreads.builder().name("dunlin-rpc-connect").start(() -> {
            try {
                Link link = attempt.connect();
                if (!winner.complete(link)) {
                    link.close();
                }
            } catch (IOException e) {
                failure.complete(e);
            } catch (RuntimeException | Error e) {
                failure.complete(new IOException(e));
            }
        });
        return failure;
    }

    private Link tunnel(InetSocketAddress to, SSLContext tls, Duration timeout, CompletableFuture<Socket> opened)
            throws IOException {
        Duration longer = timeout.compareTo(MIN_TUNNEL_TIMEOUT) < 0 ? MIN_TUNNEL_TIMEOUT : timeout;
        Socket socket = tunnels.open(to, longer);
        opened.complete(socket);
        return Link.inside(socket, to, tls, longer);
    }

    /** Selects the failure of the attempt that got further. */
    private IOException explain(InetSocketAddress to, IOException direct, IOException tunnel, boolean wasOpened) {
        if (wasOpened) {
            return tunnel;
        }
        if (tunnels.hasProxyFor(to) && !(direct instanceof UntrustedPeerException)) {
            return new IOException(direct.getMessage() + "; with the proxy: " + tunnel.getMessage(), direct.getCause());
        }
        direct.addSuppressed(tunnel);
        return direct;
    }
}
