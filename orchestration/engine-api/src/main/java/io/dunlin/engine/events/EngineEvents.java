package io.dunlin.engine.events;

import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.docker.engine.NoEngineException;
import io.dunlin.engine.proxy.HostEngine;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** One request for the events of the host's engine. Not thread-safe. */
final class EngineEvents implements Closeable {
    private static final Set<String> LIFE_CYCLE = Set.of("create", "destroy", "remove");

    private final InputStream in;
    private final EventSelection selection;

    private EngineEvents(InputStream in, EventSelection selection) {
        this.in = new BufferedInputStream(in, 1024);
        this.selection = selection;
    }

    /** Requests the events in a period, which may be open-ended. Returns empty if there is no engine. */
    static Optional<EngineEvents> open(HostEngine engine, ApiVersion version, EventSelection selection)
            throws IOException {
        String target = "/events?filters=" + selection.engineFilters().toQueryValue()
                + selection.since().map(time -> "&since=" + unix(time)).orElse("")
                + selection.until().map(time -> "&until=" + unix(time)).orElse("");
        try {
            return Optional.of(new EngineEvents(engine.stream(version, target), selection));
        } catch (NoEngineException _) {
            return Optional.empty(); // A host needs no engine, and one that is not running has no events.
        }
    }

    private static String unix(Instant time) {
        return String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano());
    }

    /** Returns the next selected event, or empty at the end of the engine's answer. */
    Optional<Event> next() throws IOException {
        for (byte[] line = readLine(); line.length > 0; line = readLine()) {
            Event event = Event.parse(line);
            if (isVisible(event) && selection.matchesFiltered(event)) {
                return Optional.of(event);
            }
        }
        return Optional.empty();
    }

    /**
     * Hides the events of a swarm that the engine itself is in, and the creation and removal of the local networks
     * through which it reaches this swarm's networks.
     */
    private static boolean isVisible(Event event) {
        boolean isOfLocalNetwork = event.type().equals("network")
                && "dunlin".equals(event.attributes().get("type"));
        return !event.type().isEmpty()
                && !event.scope().equals(Event.SWARM)
                && !(isOfLocalNetwork && LIFE_CYCLE.contains(event.action()));
    }

    /** Returns a line with its line break, or no bytes if there is no further complete line. */
    private byte[] readLine() throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0; next = in.read()) {
            line.write(next);
            if (next == '\n') {
                return line.toByteArray();
            }
            if (line.size() > Backlog.MAX_BYTES) {
                throw new IOException("an event is longer than " + Backlog.MAX_BYTES + " bytes");
            }
        }
        return new byte[0];
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
