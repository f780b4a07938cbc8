package io.dunlin.daemon.api.reply;

import org.jspecify.annotations.Nullable;

/**
 * One message in a streaming reply. Fields that do not apply are null, and are omitted from the JSON.
 *
 * @param line a traced packet, or the error message for a failed forwarded connection
 * @param end true in the last message of a trace
 * @param listens the listen address or socket path of a port forward; set only in the first message
 * @param network the target network of a port forward; set only in the first message
 */
public record StreamReply(
        @Nullable String line,
        @Nullable Boolean end,
        @Nullable String listens,
        @Nullable String network) {
    public static final StreamReply END = new StreamReply(null, true, null, null);

    public static StreamReply ofLine(String line) {
        return new StreamReply(line, null, null, null);
    }

    public static StreamReply listening(String address, String network) {
        return new StreamReply(null, null, address, network);
    }
}
