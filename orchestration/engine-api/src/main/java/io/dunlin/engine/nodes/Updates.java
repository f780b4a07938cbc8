package io.dunlin.engine.nodes;

import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Request;

/** The check that the updates of nodes and of the swarm have in common. */
final class Updates {
    private Updates() {}

    /** Returns the version index that an update names. */
    static long expectedIndex(Request request, String kind) {
        String text = request.query("version").orElse("");
        if (!text.matches("[0-9]{1,18}")) {
            throw ApiException.badRequest(
                    "invalid " + kind + " version '" + text + "': expected the Version.Index that was last read");
        }
        return Long.parseLong(text);
    }
}
