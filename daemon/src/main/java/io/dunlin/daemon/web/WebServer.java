package io.dunlin.daemon.web;

import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.AcceptLoop;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A minimal HTTP server for GET and HEAD that handles one request per connection. No client can delay a probe:
 *
 * <ol>
 *   <li>One platform thread accepts, reads and writes without blocking.
 *   <li>At the connection limit, it closes the oldest connection, preferably one that has sent no request.
 *   <li>It answers probes itself, and passes other requests to a small pool.
 * </ol>
 */
public final class WebServer implements AutoCloseable {
    /** Bounds the memory and the descriptors that clients can take from the application. */
    static final int MAX_CONNECTIONS = 128;

    private static final PrintableLog LOG = PrintableLog.of(WebServer.class);
    private static final int BACKLOG = 4096;
    private static final int SITE_THREADS = 6;

    /** Small enough that a new connection is polled several times before later ones can evict it. */
    private static final int ACCEPTS_PER_ROUND = 16;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** The timeout for a complete request and response. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The content that the server provides. */
    interface Site {
        /**
         * Returns the response to a read-only request.
         *
         * @throws BadInput if the content is temporarily unavailable; the message says why
         */
        HttpResponse respond(HttpRequest request) throws IOException;

        /** Returns whether the response takes no I/O, and must not wait for other requests. */
        default boolean isProbe(HttpRequest request) {
            return false;
        }
    }

    private final ServerSocketChannel listener;
    private final Selector selector;
    private final Site site;
    private final Duration timeout;
    private final AcceptLoop<SocketChannel> acceptor;
    private final Loop loop;
    private final ExecutorService siteThreads = BlockingThreads.pool("dunlin-web-site", SITE_THREADS);

    /** Bounds the pool's queue, in which requests can outlive their connections. */
    private final Semaphore siteRequests = new Semaphore(MAX_CONNECTIONS);

    /** The tasks with which the pool hands its responses to the server's thread. */
    private final Queue<Runnable> responses = new ConcurrentLinkedQueue<>();

    /** The open connections, oldest first. Confined to the server's thread. */
    private final Set<WebConnection> connections = new LinkedHashSet<>();

    private WebServer(Supervisor supervisor, ServerSocketChannel listener, Site site, Duration timeout)
            throws IOException {
        this.listener = listener;
        this.site = site;
        this.timeout = timeout;
        this.selector = listener.provider().openSelector();
        listener.register(selector, SelectionKey.OP_ACCEPT);
        this.acceptor = new AcceptLoop<>(listener::isOpen, listener::accept, this::admit);
        this.loop = supervisor
                .loop("dunlin-web", Loop.OnFailure.RESTART, this::step)
                .wakeWith(selector::wakeup)
                .onExit(this::closeAll);
    }

    /**
     * Starts the server.
     *
     * @param listen the listen address; port 0 selects a free port
     * @throws BadInput if the listen address is not local or the port is in use
     */
    static WebServer start(Supervisor supervisor, HostPort listen, Site site) {
        return start(supervisor, listen, site, TIMEOUT);
    }

    static WebServer start(Supervisor supervisor, HostPort listen, Site site, Duration timeout) {
        try {
            var listener = ServerSocketChannel.open();
            try {
                listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                listener.bind(new InetSocketAddress(listen.host(), listen.port()), BACKLOG);
                listener.configureBlocking(false);
                var server = new WebServer(supervisor, listener, site, timeout);
                server.loop.start();
                return server;
            } catch (IOException | RuntimeException e) {
                listener.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            throw new BadInput(listen + ": " + OneLine.of(e), e);
        }
    }

    public InetSocketAddress address() throws IOException {
        return (InetSocketAddress) listener.getLocalAddress();
    }

    private void closeAll() {
        siteThreads.shutdown();
        try (selector;
                listener) {
            List.copyOf(connections).forEach(this::disconnect);
        } catch (IOException e) {
            LOG.warn("cannot close an HTTP port: {}", OneLine.of(e));
        }
    }

    private boolean step() throws IOException, InterruptedException {
        selector.select(closeExpired());
        List<SelectionKey> ready = List.copyOf(selector.selectedKeys());
        selector.selectedKeys().clear();
        for (SelectionKey key : ready) {
            if (key.attachment() instanceof WebConnection connection) {
                advance(connection);
            }
        }
        for (Runnable response = responses.poll(); response != null; response = responses.poll()) {
            response.run();
        }
        int accepted = 0;
        while (accepted < ACCEPTS_PER_ROUND && acceptor.acceptOne()) {
            accepted++;
        }
        return true;
    }

    /** Returns the milliseconds until the next connection expires, or 0 if there is none. */
    private long closeExpired() {
        while (!connections.isEmpty()) {
            WebConnection oldest = connections.iterator().next();
            long left = oldest.deadlineNanos() - System.nanoTime();
            if (left > 0) {
                return TimeUnit.NANOSECONDS.toMillis(left) + 1;
            }
            advance(oldest); // The request may have arrived in time, while the JVM was paused.
            disconnect(oldest);
        }
        return 0;
    }

    private void admit(SocketChannel channel) throws IOException {
        if (connections.size() >= MAX_CONNECTIONS) {
            evict();
        }
        var connection = new WebConnection(channel, selector, System.nanoTime() + timeout.toNanos());
        connections.add(connection);
        advance(connection);
    }

    /** Spares the younger half, whose requests may be on their way. */
    private void evict() {
        disconnect(connections.stream()
                .limit(MAX_CONNECTIONS / 2)
                .filter(each -> each.phase() == WebConnection.Phase.READING)
                .findFirst()
                .orElse(connections.iterator().next()));
    }

    private void advance(WebConnection connection) {
        try {
            connection.advance().ifPresent(request -> dispatch(connection, request));
        } catch (ProtocolException e) {
            send(connection, HttpResponse.error(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage())), true);
        } catch (IOException _) {
            disconnect(connection); // The client has left, so there is no one to report this to.
        }
    }

    private void dispatch(WebConnection connection, HttpRequest request) {
        boolean withBody = !request.method().equals("HEAD");
        if (site.isProbe(request)) {
            send(connection, respond(request), withBody);
        } else if (siteRequests.tryAcquire()) {
            submit(connection, request, withBody);
        } else {
            send(connection, HttpResponse.error(HttpStatus.SERVICE_UNAVAILABLE, "too many requests"), withBody);
        }
    }

    /** Passes a request and its permit to the pool. If that cannot start a thread, the failure goes to the supervisor. */
    private void submit(WebConnection connection, HttpRequest request, boolean withBody) {
        boolean isSubmitted = false;
        try {
            siteThreads.execute(() -> {
                siteRequests.release();
                HttpResponse response = respond(request);
                responses.add(() -> send(connection, response, withBody));
                selector.wakeup();
            });
            isSubmitted = true;
        } finally {
            if (!isSubmitted) {
                siteRequests.release();
                send(connection, HttpResponse.error(HttpStatus.SERVICE_UNAVAILABLE, "cannot start a thread"), withBody);
            }
        }
    }

    private HttpResponse respond(HttpRequest request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return HttpResponse.error(HttpStatus.METHOD_NOT_ALLOWED, "only GET and HEAD are supported")
                    .with(Map.of("Allow", "GET, HEAD"));
        }
        try {
            return site.respond(request);
        } catch (BadInput | IOException e) {
            return HttpResponse.error(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("cannot answer a request for {}", request.path(), e);
            return HttpResponse.error(HttpStatus.SERVICE_UNAVAILABLE, "internal error: see the log");
        }
    }

    private void send(WebConnection connection, HttpResponse response, boolean withBody) {
        if (connections.contains(connection)) {
            connection.respond(response.encode(withBody));
            advance(connection);
        }
    }

    private void disconnect(WebConnection connection) {
        connections.remove(connection);
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debug("cannot close an HTTP connection: {}", OneLine.of(e));
        }
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() throws IOException {
        loop.stop();
        try {
            loop.thread().join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // The server's thread closes the port in any case.
        }
    }
}
