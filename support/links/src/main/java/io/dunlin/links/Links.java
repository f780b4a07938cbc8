package io.dunlin.links;

import io.dunlin.common.log.PrintableText;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.Clock.Timer;
import io.dunlin.gossip.wire.Keys;
import io.dunlin.links.LinkException.Reason;
import io.dunlin.links.protocol.Handshake;
import io.dunlin.links.protocol.Preamble;
import io.dunlin.links.protocol.RefusedException;
import io.dunlin.links.streams.SocketStream;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The links of one member. A link comes about as follows:
 *
 * <ol>
 *   <li>The {@link LinkDialer} finds a route on which the other member's {@link LinkServer} answers the preamble.
 *   <li>Both ends prove a gossip key, agree on session keys and exchange their names.
 *   <li>The connection moves to the thread {@code dunlin-links-NAME}, which reads all links, sends their keepalives and
 *       calls the {@link LinkListener}.
 * </ol>
 *
 * <p>The first two steps block on short-lived threads, which keeps name lookups and public-key operations away from
 * established links. All threads descend from the thread that called {@link #start}, and so share its network namespace.
 *
 * <p>Thread-safe.
 */
public final class Links implements AutoCloseable {
    private static final int MAX_CONCURRENT_DIALS = 64;

    private final EventLoop loop;
    private final OpenLinks links;
    private final Handshake handshake;
    private final LinkServer server;
    private final LinkDialer dialer;
    private final Map<Thread, CompletableFuture<Link>> dials = new ConcurrentHashMap<>();
    private boolean isClosed; // confined to the event loop

    /**
     * What a member proves to its peers.
     *
     * @param label the gossip label, which is empty if the cluster has none
     * @param keys the gossip keys, which may change while in use; null if the cluster has none
     */
    public record Identity(
            String name, String label, @Nullable Keys keys) {}

    private Links(
            EventLoop loop,
            Identity identity,
            LinkSettings settings,
            LinkListener listener,
            SecureRandom random,
            LinkLimits limits) {
        this.loop = loop;
        this.links = new OpenLinks(loop, listener, limits);
        this.handshake =
                new Handshake(identity.name(), identity.label(), identity.keys(), random, settings.vmGeneration());
        this.server = new LinkServer(links, handshake, limits);
        this.dialer = new LinkDialer(settings, loop::nanoTime, random, loop.provider());
    }

    /**
     * Starts the thread, and listens on the TLS port if the settings have one.
     *
     * @param maxHeap the maximum heap size of the process in bytes, which determines the limits on links and memory
     * @throws IOException if the TLS port cannot be bound
     */
    public static Links start(
            Identity identity,
            LinkSettings settings,
            LinkListener listener,
            LongSupplier nanoTime,
            SecureRandom random,
            long maxHeap)
            throws IOException {
        return start(identity, settings, listener, nanoTime, random, LinkLimits.ofHeap(maxHeap));
    }

    static Links start(
            Identity identity,
            LinkSettings settings,
            LinkListener listener,
            LongSupplier nanoTime,
            SecureRandom random,
            LinkLimits limits)
            throws IOException {
        EventLoop loop = EventLoop.start("dunlin-links-" + identity.name(), nanoTime, listener.supervisor());
        try {
            var started = new Links(loop, identity, settings, listener, random, limits);
            if (settings.tlsListen() != null) {
                started.server.listenWithTls(settings.tlsListen(), random);
            }
            return started;
        } catch (IOException | RuntimeException | Error e) {
            // The caller gets nothing to close, so the thread must end here.
            loop.shutdown();
            loop.awaitTermination();
            throw e;
        }
    }

    public LinkServer server() {
        return server;
    }

    public LinkDialer dialer() {
        return dialer;
    }

    public Map<LinkCounter, Long> counters() {
        return links.counters.snapshot();
    }

    /**
     * Opens a link to a member. Does not block.
     *
     * @param addresses the addresses of one member, in order of preference
     * @param expectedName the member's name, or null to accept any member
     * @return a future that completes after {@link LinkListener#opened}, or fails with a {@link LinkException}. Its
     *     dependent actions must not block. If it is canceled, the link is closed as soon as it opens
     */
    public CompletableFuture<Link> dial(List<HostPort> addresses, @Nullable String expectedName, Duration timeout) {
        List<HostPort> targets = List.copyOf(addresses);
        var result = new CompletableFuture<Link>();
        if (!loop.offer(() -> startDial(targets, expectedName, timeout, result))) {
            result.completeExceptionally(closedFailure());
        }
        return result;
    }

    private void startDial(
            List<HostPort> targets, @Nullable String expectedName, Duration timeout, CompletableFuture<Link> result) {
        if (isClosed) {
            result.completeExceptionally(closedFailure());
            return;
        }
        if (dials.size() >= MAX_CONCURRENT_DIALS) {
            result.completeExceptionally(
                    new LinkException(Reason.BUSY, MAX_CONCURRENT_DIALS + " links are already being dialed", null));
            return;
        }
        try {
            Runnable dial = () -> connectOrFail(targets, expectedName, timeout, result);
            Thread thread =
                    Thread.ofPlatform().daemon().name("dunlin-link-dial").unstarted(dial);
            dials.put(thread, result);
            var _ = result.whenComplete((_, _) -> dials.remove(thread));
            thread.start();
        } catch (Error e) {
            // No thread can start, and only its result frees the place of a dial.
            result.completeExceptionally(failure(targets.toString(), e));
        }
    }

    private void connectOrFail(
            List<HostPort> targets, @Nullable String expectedName, Duration timeout, CompletableFuture<Link> result) {
        try {
            connect(targets, expectedName, timeout, result);
        } catch (IOException | RuntimeException | Error e) {
            // Only its result frees the place of a dial.
            result.completeExceptionally(failure(targets.toString(), e));
        }
    }

    private void connect(
            List<HostPort> targets, @Nullable String expectedName, Duration timeout, CompletableFuture<Link> result)
            throws IOException {
        long deadline = loop.nanoTime() + timeout.toNanos();
        DialRace.Winner winner = dialer.connect(targets, Preamble.Service.LINK, timeout);
        SocketStream stream = winner.stream();
        String destination = winner.route().destination();
        Timer timer = loop.schedule(deadline - loop.nanoTime(), stream::close);
        try {
            Handshake.Session session = handshake.dial(
                    stream, SocketLink.KINDS.indexOf(winner.route().kind()));
            if (expectedName != null && !expectedName.equals(session.peer())) {
                throw new LinkException(
                        Reason.WRONG_PEER,
                        destination + " is member \"" + PrintableText.of(session.peer()) + "\": expected \""
                                + expectedName + "\"",
                        null);
            }
            handshake.confirm(stream, session);
            timer.cancel();
            links.add(stream, session, winner.route().target(), link -> {
                if (!result.complete(link)) {
                    link.close();
                }
            });
        } catch (IOException | RuntimeException e) {
            timer.cancel();
            stream.close();
            dialer.forget(winner.route());
            throw failure(destination, e);
        }
    }

    private static LinkException failure(String destination, Throwable cause) {
        return switch (cause) {
            case LinkException known -> known;
            case RefusedException refused -> LinkDialer.refusal(refused, destination + ": ");
            case ClosedChannelException _ ->
                new LinkException(Reason.UNREACHABLE, destination + ": the handshake timed out", cause);
            default -> new LinkException(Reason.UNREACHABLE, destination + ": " + cause.getMessage(), cause);
        };
    }

    private static LinkException closedFailure() {
        return new LinkException(Reason.UNREACHABLE, "this node is shutting down", null);
    }

    /**
     * Closes all links and ports, and fails pending dials. Unless it is called by the listener, it returns after the
     * listener's last call. Idempotent.
     */
    @Override
    public void close() {
        var _ = loop.offer(() -> {
            isClosed = true;
            server.close();
            dials.forEach((thread, result) -> {
                result.completeExceptionally(closedFailure());
                thread.interrupt();
            });
            links.closeAll();
        });
        loop.shutdown();
        if (!loop.inEventLoop()) {
            loop.awaitTermination();
        }
    }
}
