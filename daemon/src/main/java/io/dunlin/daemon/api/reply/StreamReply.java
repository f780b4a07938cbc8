package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * One message of a streamed reply. Fields that do not apply are null, and absent from the JSON.
 *
 * @param line a traced packet, or the description of a forwarded connection that failed
 * @param end true in the last message of a trace
 * @param listens the address or socket path on which forwarding listens; only in the first message
 * @param network the network into which connections are forwarded; only in the first message
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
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
