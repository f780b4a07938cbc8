package io.dunlin.agent.pod;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dunlin.agent.log.Console;
import io.dunlin.common.http.HttpHead;
import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.nio.routing.RefusedClient;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers the HTTP probes and hooks of a strict pod. The kubelet's address proves nothing, because the clients of a NodePort
 * have it too. So any outsider may send exactly the requests that the pod declares, and learns only the status. Thread-safe.
 */
final class ProbeRelay {
    /** A further client replaces the oldest, so that idle ones cannot fail a probe. */
    static final int MAX_CLIENTS = 32;

    private static final int MAX_HEAD_BYTES = 8192;

    /** Only ends idle clients. A probe's own timeout decides on it, even if this JVM is short of CPU time or a hook takes minutes. */
    static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

    /** The kubelet's own limit. */
    private static final int MAX_REDIRECTIONS = 10;

    private static final Pattern LOCATION = Pattern.compile("(?i)location: *([!-~]+)\\s*");

    /** Other headers are dropped, because some make a server choose another path or method, or wait for a body. */
    private static final Pattern PASSED_HEADER = Pattern.compile(
            "(?i)(host|user-agent|accept|accept-encoding|authorization|cookie|x-forwarded-proto):[ -~]*");

    private final Set<String> probes;
    private final Consumer<RefusedClient> onRefusal;
    private final Executor threads;
    private final LongSupplier nanoClock;

    /** Ordered by age. Guarded by itself. */
    private final Set<Exchange> exchanges = new LinkedHashSet<>();

    /** A client, and the connection that relays its request. */
    private static final class Exchange {
        final RefusedClient client;
        final long beganAt;
        volatile @Nullable Socket application;
        volatile boolean hasRequest;

        Exchange(RefusedClient client, long beganAt) {
            this.client = client;
            this.beganAt = beganAt;
        }
    }

    /**
     * Creates a relay.
     *
     * @param probes the declared requests, each as {@code PORT/PATH}
     * @param onRefusal receives each client that was not a probe
     */
    ProbeRelay(Set<String> probes, Consumer<RefusedClient> onRefusal, Executor threads, LongSupplier nanoClock) {
        this.probes = probes;
        this.onRefusal = onRefusal;
        this.threads = threads;
        this.nanoClock = nanoClock;
    }

    /** Takes over an outsider's connection, without blocking. */
    void serve(RefusedClient client) throws IOException {
        String port = client.local().getPort() + "/";
        if (probes.stream().noneMatch(probe -> probe.startsWith(port))) {
            onRefusal.accept(client);
            client.connection().close();
            return;
        }
        var exchange = new Exchange(client, nanoClock.getAsLong());
        synchronized (exchanges) {
            if (exchanges.size() >= MAX_CLIENTS) {
                end(exchanges.stream()
                        .filter(each -> !each.hasRequest)
                        .findFirst()
                        .orElse(exchanges.iterator().next()));
            }
            exchanges.add(exchange);
        }
        threads.execute(() -> relay(exchange));
    }

    /** Ends the clients that have sent no request. Call it every second. */
    void tick() {
        long now = nanoClock.getAsLong();
        synchronized (exchanges) {
            exchanges.stream()
                    .filter(each -> !each.hasRequest && now - each.beganAt > REQUEST_TIMEOUT.toNanos())
                    .toList()
                    .forEach(this::end);
        }
    }

    private void relay(Exchange exchange) {
        RefusedClient client = exchange.client;
        try {
            HttpHead head = HttpHead.read(new BufferedInputStream(client.input())::read, MAX_HEAD_BYTES);
            Optional<String> target = declaredTarget(head, client.local().getPort());
            if (target.isEmpty()) {
                onRefusal.accept(client);
                return;
            }
            exchange.hasRequest = true;
            String headers = head.headerLines().stream()
                    .filter(PASSED_HEADER.asMatchPredicate())
                    .map(line -> line + "\r\n")
                    .collect(Collectors.joining());
            client.output().write(HttpResponse.statusOnly(follow(exchange, target.get(), headers)));
        } catch (IOException e) {
            // A TCP probe ends like this too. If the application has failed, the closed connection fails the probe.
            Console.log(Console.Level.DEBUG, "an outsider's connection has ended: " + e, null);
        } finally {
            end(exchange);
        }
    }

    /** Returns the target of a request, if that is one of the pod's probes. */
    private Optional<String> declaredTarget(HttpHead head, int port) {
        try {
            HttpRequest request = head.request();
            return Optional.of(request.target())
                    .filter(target ->
                            request.method().equals("GET") && target.startsWith("/") && probes.contains(port + target));
        } catch (ProtocolException _) {
            return Optional.empty(); // The caller reports the refusal.
        }
    }

    /** Returns the status that the kubelet would find. It follows redirections within the pod, and takes any other for a success. */
    private int follow(Exchange exchange, String declared, String headers) throws IOException {
        String current = declared;
        InetSocketAddress server = exchange.client.local();
        for (int redirections = 0; redirections < MAX_REDIRECTIONS; redirections++) {
            HttpHead response =
                    send(exchange, server, "GET " + current + " HTTP/1.1\r\n" + headers + "Connection: close\r\n\r\n");
            int status = response.status();
            if (status / 100 != 3) {
                return status;
            }
            URI target = targetOf(current, response.headerLines(), server).orElse(null);
            if (target == null) {
                return 200;
            }
            if (target.getPort() > 0 && target.getPort() <= 0xffff) {
                server = new InetSocketAddress(server.getAddress(), target.getPort());
            }
            String path = target.getRawPath().isEmpty() ? "/" : target.getRawPath();
            current = path + (target.getRawQuery() == null ? "" : "?" + target.getRawQuery());
        }
        throw new ProtocolException("the application keeps redirecting");
    }

    /** Returns where a redirection leads, unless that is another host or protocol. The client's Host header is not trusted. */
    private static Optional<URI> targetOf(String requested, List<String> response, InetSocketAddress server) {
        try {
            var base = new URI("http", null, server.getAddress().getHostAddress(), server.getPort(), null, null, null);
            URI current = base.resolve(new URI(requested));
            for (String header : response) {
                Matcher location = LOCATION.matcher(header);
                if (location.matches()) {
                    return Optional.of(current.resolve(new URI(location.group(1))))
                            .filter(target -> "http".equals(target.getScheme())
                                    && base.getHost().equals(target.getHost()));
                }
            }
        } catch (URISyntaxException e) {
            Console.log(Console.Level.DEBUG, "cannot follow a probe's redirection", e);
        }
        return Optional.empty();
    }

    /** Returns the head of the final response. */
    private HttpHead send(Exchange exchange, InetSocketAddress server, String request) throws IOException {
        try (var application = new Socket(Proxy.NO_PROXY)) {
            synchronized (exchanges) {
                if (!exchanges.contains(exchange)) {
                    throw new EOFException("a later client has replaced this one");
                }
                exchange.application = application;
            }
            application.connect(server);
            application.getOutputStream().write(request.getBytes(ISO_8859_1));
            var in = new BufferedInputStream(application.getInputStream());
            HttpHead response = HttpHead.read(in::read, MAX_HEAD_BYTES);
            while (response.status() < 200) {
                response = HttpHead.read(in::read, MAX_HEAD_BYTES);
            }
            return response;
        }
    }

    private void end(Exchange exchange) {
        synchronized (exchanges) {
            exchanges.remove(exchange);
        }
        try (Socket _ = exchange.application) {
            exchange.client.connection().close();
        } catch (IOException e) {
            Console.log(Console.Level.DEBUG, "cannot close an outsider's connection", e);
        }
    }
}
