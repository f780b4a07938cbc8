package io.dunlin.engine.json;

import io.dunlin.common.log.PrintableLog;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports the fields of a request that Docker does not know either, and silently ignores. A handler reads or {@linkplain
 * JsonFields#refuse refuses} every field that Docker knows, so these are the unread ones.
 */
public final class UnknownFields {
    private static final PrintableLog LOG = PrintableLog.of(UnknownFields.class);
    private static final int MAX_NAMED = 8;

    /** The query parameters of updates, which dockerode also sends in the body. */
    private static final List<String> PARAMETERS = List.of(
            "version",
            "rollback",
            "registryAuthFrom",
            "rotateWorkerToken",
            "rotateManagerToken",
            "rotateManagerUnlockKey");

    private UnknownFields() {}

    /** Returns a warning that names the unknown fields of a body, if it has any. */
    public static Optional<String> warning(JsonFields body) {
        List<String> names = body.unread().stream()
                .filter(name -> !PARAMETERS.contains(name))
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("these fields are not in Docker's API, and are ignored: "
                + String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMED)))
                + (names.size() > MAX_NAMED ? ", ..." : ""));
    }

    /** Logs the warning, for a request whose answer cannot carry one. */
    public static void log(JsonFields body, String request, Consumer<String> log) {
        warning(body).ifPresent(warning -> LOG.warn(log, "Engine API: " + request + ": " + warning));
    }
}
