package io.dunlin.cli.gossip;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.gossip.wire.Bytes;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Prints events as JSON, one object per line. Printing runs on a separate thread, so that a slow reader cannot stall
 * the gossip member and cause it to be declared dead. Events that overflow the queue are dropped, and their number is
 * reported in a line {@code {"ev":"lost","n":…}}.
 */
final class EventLines implements AutoCloseable {
    private static final int QUEUE_CAPACITY = 10_000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final JsonMapper mapper = JsonMapper.builder()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII) // keeps the output valid in any ASCII-compatible charset
            .build();
    /** The queue of events to print. An empty {@code Optional} is the end-of-stream marker. */
    private final BlockingQueue<Optional<Map<String, Object>>> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);

    private final AtomicLong lost = new AtomicLong();
    private final PrintWriter out;
    private final Thread printer;

    EventLines(PrintWriter out) {
        this.out = out;
        this.printer = Thread.ofPlatform().daemon().name("gossip-events").start(this::print);
    }

    /** An event being built. {@link #emit} queues it for printing. */
    final class Event {
        private final Map<String, Object> fields = new LinkedHashMap<>();

        private Event(String kind) {
            fields.put("ev", kind);
            fields.put("t", System.currentTimeMillis());
        }

        Event with(String field, Object value) {
            fields.put(field, value);
            return this;
        }

        /** Adds bytes as a hexadecimal field, and also as a text field if they are valid UTF-8. */
        Event with(String field, Bytes value) {
            fields.put(field + "Hex", value.toString());
            try {
                fields.put(
                        field,
                        StandardCharsets.UTF_8
                                .newDecoder()
                                .decode(ByteBuffer.wrap(value.array()))
                                .toString());
            } catch (CharacterCodingException e) {
                // not UTF-8, so omit the text field
            }
            return this;
        }

        void emit() {
            if (!queue.offer(Optional.of(fields))) {
                lost.incrementAndGet();
            }
        }
    }

    /** Starts a new event. Thread-safe and non-blocking. */
    Event event(String kind) {
        return new Event(kind);
    }

    /** Returns the number of dropped events that have not been reported yet. */
    long lost() {
        return lost.get();
    }

    private void print() {
        try {
            for (var next = queue.take(); next.isPresent(); next = queue.take()) {
                out.println(mapper.writeValueAsString(next.get()));
                long missing = lost.getAndSet(0);
                if (missing > 0) {
                    out.println(mapper.writeValueAsString(new Event("lost").with("n", missing).fields));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // interrupted by close
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize an event as JSON", e);
        }
    }

    /** Flushes the queued events and stops the printer thread. The wait times out if nothing is reading the output. */
    @Override
    public void close() {
        if (!queue.offer(Optional.empty())) {
            printer.interrupt();
        }
        try {
            printer.join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
