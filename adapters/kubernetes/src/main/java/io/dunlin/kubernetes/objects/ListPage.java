package io.dunlin.kubernetes.objects;

import java.io.IOException;
import java.io.InputStream;

/**
 * The metadata of one answer to a list request.
 *
 * @param version the resource version from which a watch continues the list
 * @param next the token that requests the next page, or empty on the last page
 */
public record ListPage(String version, String next) {
    /** Receives each object as soon as it has been read. */
    @FunctionalInterface
    public interface Items {
        void add(ApiObject object) throws LimitException;
    }

    /** Reads a page, and closes the stream. */
    public static ListPage read(InputStream in, Resource.Kind kind, Items items) throws IOException {
        try (var json = new JsonCursor(in)) {
            var page = new ListPage("", "");
            json.nextDocument();
            for (String field = json.firstField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "metadata" -> page = readMetadata(json);
                    case "items" -> readItems(json, kind, items);
                    default -> json.skip();
                }
            }
            json.expect(!page.version.isEmpty(), "a list with a resourceVersion");
            return page;
        }
    }

    private static ListPage readMetadata(JsonCursor json) throws IOException {
        String version = "";
        String next = "";
        for (String field = json.firstField(); field != null; field = json.nextField()) {
            switch (field) {
                case "resourceVersion" -> version = json.name();
                case "continue" -> next = json.text();
                default -> json.skip();
            }
        }
        return new ListPage(version, next);
    }

    static void readItems(JsonCursor json, Resource.Kind kind, Items items) throws IOException {
        for (boolean more = json.firstElement(); more; more = json.nextElement()) {
            items.add(ObjectReader.read(json).as(kind));
        }
    }
}
