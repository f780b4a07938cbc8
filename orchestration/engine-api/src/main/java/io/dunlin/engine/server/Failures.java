package io.dunlin.engine.server;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.log.PrintableText;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.wire.MalformedMessageException;
import io.dunlin.swarm.SwarmException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Turns exceptions into Docker's error answers, and logs the unexpected ones. Thread-safe. */
final class Failures {
    private static final PrintableLog LOG = PrintableLog.of(Failures.class);

    /** Clients retry an update when they find these words in the message. */
    private static final String OUT_OF_SEQUENCE = "update out of sequence";

    private static final int MAX_MESSAGE_LENGTH = 4096;
    private static final int LOGGED_FRAMES = 8;
    private static final int MAX_REMEMBERED = 256;

    private final Consumer<String> log;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    Failures(Consumer<String> log) {
        this.log = log;
    }

    /** Returns the answer to a request that failed; {@code what} names the request in the log. */
    Response.Complete toResponse(String what, Throwable failure) {
        Throwable cause = failure.getCause();
        return switch (failure) {
            case ApiException e -> error(e.status(), e);
            case SwarmException e -> rejection(e);
            case MalformedMessageException e -> error(e.status(), e);
            case IOException e -> error(503, e);
            case IllegalArgumentException e -> error(400, e);
            case UncheckedIOException _, CompletionException _ when cause != null -> toResponse(what, cause);
            case IllegalStateException _ when cause instanceof SwarmException e -> rejection(e);
            case IllegalStateException e -> {
                report(what, e);
                yield error(500, e);
            }
            default -> {
                report(what, failure);
                yield Response.error(
                        500, "internal error (" + failure.getClass().getSimpleName() + "): see the node's log");
            }
        };
    }

    private static Response.Complete rejection(SwarmException e) {
        return switch (e.reason()) {
            case NOT_FOUND -> error(404, e);
            case ALREADY_EXISTS -> error(409, e);
            case IN_USE, INVALID -> error(400, e);
            case OUT_OF_SEQUENCE ->
                Response.error(500, message(e).contains(OUT_OF_SEQUENCE) ? message(e) : OUT_OF_SEQUENCE);
        };
    }

    private static Response.Complete error(int status, Throwable failure) {
        return Response.error(status, message(failure));
    }

    private static String message(Throwable failure) {
        String text = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        return text.length() > MAX_MESSAGE_LENGTH ? text.substring(0, MAX_MESSAGE_LENGTH) + "..." : text;
    }

    /** Logs an unexpected exception, once for each place that throws it, since clients poll. */
    void report(String what, Throwable failure) {
        String place = Arrays.stream(failure.getStackTrace())
                .limit(LOGGED_FRAMES)
                .map(StackTraceElement::toString)
                .collect(Collectors.joining(", from "));
        if (logged.size() >= MAX_REMEMBERED) {
            logged.clear();
        }
        if (logged.add(failure.getClass().getName() + place)) {
            LOG.error(
                    log,
                    "Engine API: " + what + " failed with " + PrintableText.of(failure.toString()) + " at " + place);
        }
    }
}
