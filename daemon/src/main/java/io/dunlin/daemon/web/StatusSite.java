package io.dunlin.daemon.web;

import io.dunlin.common.http.HttpRequest;
import io.dunlin.common.http.HttpResponse;
import io.dunlin.common.http.HttpStatus;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Serves a program's status port: a liveness probe, a readiness probe and the metrics. Nothing here changes state. */
public final class StatusSite implements WebServer.Site {
    /** The port is open to anyone on the host's network, who must not be able to keep the node busy with scrapes. */
    private static final Duration METRICS_LIFETIME = Duration.ofMillis(500);

    private final Program program;
    private final Map<TextFormat, SharedResponse> metrics = new EnumMap<>(TextFormat.class);

    /** What the port reports on. Implementations must be thread-safe. */
    public interface Program {
        /** Returns the problems that the node knows, or none while it is starting. */
        List<Problem> problems();

        /** Returns why the program should get no connections although it is live, or empty if it is ready. */
        Optional<String> whyNotReady();

        /**
         * Returns the metrics.
         *
         * @throws io.dunlin.overlay.input.BadInput if they are not available
         */
        String metrics(TextFormat format);
    }

    private StatusSite(Program program) {
        this.program = program;
        for (TextFormat format : TextFormat.values()) {
            metrics.put(
                    format,
                    new SharedResponse(() -> new SharedResponse.Fresh(
                            HttpResponse.ok(format.contentType(), program.metrics(format)), METRICS_LIFETIME)));
        }
    }

    /**
     * Opens the port.
     *
     * @throws io.dunlin.overlay.input.BadInput if the listen address is not local or the port is in use
     */
    public static WebServer serve(Supervisor supervisor, HostPort listen, Program program) {
        return WebServer.start(supervisor, listen, new StatusSite(program));
    }

    @Override
    public HttpResponse respond(HttpRequest request) throws IOException {
        return switch (request.path()) {
            case "/livez" -> verdict(whyNotLive());
            case "/readyz" -> verdict(whyNotLive().or(program::whyNotReady));
            case MetricsSite.PATH ->
                Objects.requireNonNull(metrics.get(
                                TextFormat.accepted(request.headers().get("accept"))))
                        .get();
            default -> HttpResponse.error(HttpStatus.NOT_FOUND, "expected /livez, /readyz or " + MetricsSite.PATH);
        };
    }

    @Override
    public boolean isProbe(HttpRequest request) {
        return !request.path().equals(MetricsSite.PATH);
    }

    private Optional<String> whyNotLive() {
        return program.problems().stream()
                .filter(problem -> problem.kind().equals(Problem.FATAL))
                .map(problem -> problem.subject() + ": " + problem.detail())
                .findFirst();
    }

    private static HttpResponse verdict(Optional<String> failure) {
        return failure.map(reason -> HttpResponse.error(HttpStatus.SERVICE_UNAVAILABLE, reason))
                .orElseGet(() -> HttpResponse.ok(HttpResponse.TEXT, "ok\n"));
    }
}
