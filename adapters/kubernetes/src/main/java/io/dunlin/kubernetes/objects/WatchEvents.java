package io.dunlin.kubernetes.objects;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.Optional;

/** Reads the answer to a watch request. It never waits for bytes beyond the event that it returns. */
public final class WatchEvents implements Closeable {
    /** An event. Its version is the resource version from which another watch would continue. */
    public sealed interface Event {}

    /** An object was added or modified. */
    public record Changed(ApiObject object, String version) implements Event {}

    /** An object was deleted. */
    public record Deleted(String name, String version) implements Event {}

    /** Nothing has changed up to this version. */
    public record Bookmark(String version) implements Event {}

    /** The watch has ended with an HTTP status code. */
    public record Failed(int status) implements Event {}

    private final JsonCursor json;
    private final Resource.Kind kind;

    public WatchEvents(InputStream in, Resource.Kind kind) throws IOException {
        this.json = new JsonCursor(in);
        this.kind = kind;
    }

    /** Waits for the next event, and returns nothing at the end of the stream. */
    public Optional<Event> next() throws IOException {
        if (!json.nextDocument()) {
            return Optional.empty();
        }
        String type = "";
        ObjectReader object = null;
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            switch (field) {
                case "type" -> type = json.text();
                case "object" -> object = ObjectReader.read(json);
                default -> json.skip();
            }
        }
        if (object == null) {
            throw new ProtocolException("expected an event with an object");
        }
        return Optional.of(
                switch (type) {
                    case "ADDED", "MODIFIED" -> new Changed(object.as(kind), object.version());
                    case "DELETED" -> new Deleted(object.as(kind).name(), object.version());
                    case "BOOKMARK" -> new Bookmark(object.version());
                    case "ERROR" -> new Failed(object.code());
                    default -> throw new ProtocolException("expected an event of a known type");
                });
    }

    @Override
    public void close() throws IOException {
        json.close();
    }
}
