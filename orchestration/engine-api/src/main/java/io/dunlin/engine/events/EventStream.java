package io.dunlin.engine.events;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Flag;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.proxy.HostEngine;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one client its events:
 * <ol>
 *   <li>Subscribe to the swarm's events before the response headers are sent, so that the client misses nothing that it
 *       does afterwards.
 *   <li>On another thread, request the engine's events from that moment on. They are read even while the client is slow,
 *       because the engine would drop them silently. If there is no engine, wait for one.
 *   <li>Write the past events of both sources, merged by time.
 *   <li>Write the {@link Backlog}, until the selected period is over. If the engine stops or the client falls behind,
 *       close the connection without ending the response, which clients report as an error.
 * </ol>
 */
final class EventStream {
    private static final PrintableLog LOG = PrintableLog.of(EventStream.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** How long after the end of the period the engine may take to end its answer. */
    private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(2);

    /** How long before the end of the period the engine may end its answer, because it may round that time. */
    private static final Duration TOLERANCE = Duration.ofSeconds(1);

    /** The longest wait before the clock, which may jump, is read again. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final Sources sources;
    private final ApiVersion version;
    private final EventSelection selection;
    private final Backlog backlog = new Backlog();
    private final Flag isOver = new Flag();
    private final Instant openedAt;
    private final Queue<Event> past;

    /** What the streams of all clients share. */
    record Sources(SwarmEvents swarm, HostEngine engine, InstantSource clock, Consumer<String> log) {}

    /** Subscribes. The caller must call {@link #writeTo}, which unsubscribes. */
    EventStream(Sources sources, ApiVersion version, EventSelection selection) {
        this.sources = sources;
        this.version = version;
        this.selection = selection;
        this.openedAt = sources.clock().instant();
        this.past = new ArrayDeque<>(sources.swarm().subscribe(backlog, selection));
    }

    void writeTo(OutputStream out) throws IOException, InterruptedException {
        Thread reader = BlockingThreads.builder().name("dunlin-engine-events").start(this::followEngine);
        backlog.setWriter(Thread.currentThread());
        try {
            writePast(out);
            for (Duration left = timeLeft(); left.isPositive(); left = timeLeft()) {
                write(backlog.next(Collections.min(List.of(left, MAX_WAIT))), out);
            }
            isOver.set();
            var _ = reader.join(ENGINE_TIMEOUT);
            sources.swarm().unsubscribe(backlog);
            write(backlog.next(Duration.ZERO), out);
        } finally {
            backlog.setWriter(null);
            sources.swarm().unsubscribe(backlog);
            reader.interrupt();
            if (backlog.hasOverflowed()) {
                LOG.warn(sources.log(), "disconnected a client of /events that does not read its events");
            }
        }
    }

    private Duration timeLeft() {
        return selection
                .until()
                .map(until -> Duration.between(sources.clock().instant(), until))
                .orElse(MAX_WAIT);
    }

    /** Writes a line, if there is one, and all lines that are waiting after it. */
    private void write(byte @Nullable [] first, OutputStream out) throws IOException, InterruptedException {
        for (byte[] line = first; line != null; line = backlog.next(Duration.ZERO)) {
            out.write(line);
            if (backlog.isEmpty()) {
                out.flush();
            }
        }
    }

    private void writePast(OutputStream out) throws IOException {
        Instant end = selection.until().filter(openedAt::isAfter).orElse(openedAt);
        if (selection.includesPast()
                && selection.includesEngine()
                && selection.since().filter(end::isBefore).isEmpty()) {
            Optional<EngineEvents> answer = open(selection.since(), Optional.of(end));
            if (answer.isPresent()) {
                merge(answer.get(), out);
            }
        }
        while (!past.isEmpty()) {
            out.write(past.remove().line());
        }
        out.flush();
    }

    private void merge(EngineEvents answer, OutputStream out) throws IOException {
        try (answer) {
            for (Optional<Event> next = answer.next(); next.isPresent(); next = answer.next()) {
                while (!past.isEmpty()
                        && past.element().time().isBefore(next.get().time())) {
                    out.write(past.remove().line());
                }
                out.write(next.get().line());
            }
        }
    }

    private void followEngine() {
        Instant start = selection.since().filter(openedAt::isBefore).orElse(openedAt.plusNanos(1));
        if (!selection.includesEngine()
                || selection.until().filter(start::isAfter).isPresent()) {
            return;
        }
        try {
            do {
                Optional<EngineEvents> answer = open(Optional.of(start), selection.until());
                if (answer.isPresent()) {
                    copy(answer.get());
                    return;
                }
            } while (!isOver.await(RETRY_INTERVAL.toNanos()));
        } catch (IOException | RuntimeException e) {
            backlog.fail("cannot read the events of the host's engine: " + e.getMessage());
        } catch (InterruptedException _) {
            // The client has gone.
        }
    }

    private void copy(EngineEvents answer) throws IOException {
        try (answer) {
            for (Optional<Event> next = answer.next(); next.isPresent(); next = answer.next()) {
                backlog.add(next.get().line());
            }
        }
        if (timeLeft().compareTo(TOLERANCE) > 0) {
            backlog.fail("the host's engine has stopped");
        }
    }

    private Optional<EngineEvents> open(Optional<Instant> since, Optional<Instant> until) throws IOException {
        try {
            return EngineEvents.open(sources.engine(), version, new EventSelection(since, until, selection.filters()));
        } catch (ApiException e) {
            LOG.warn(sources.log(), "the host's engine has refused a request for events: " + e.getMessage());
            throw new IOException(e.getMessage(), e);
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted()) { // Otherwise, the client has gone.
                LOG.warn(sources.log(), "cannot request events: " + e.getMessage());
            }
            throw e;
        }
    }
}
