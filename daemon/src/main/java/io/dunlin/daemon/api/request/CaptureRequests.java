package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.STREAM;

import io.dunlin.daemon.api.reply.CaptureReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The control API request for packet captures. */
public final class CaptureRequests {
    private CaptureRequests() {}

    /**
     * Streams the packets of a network's local endpoints as pcapng, until the client closes or half-closes the connection.
     * It reveals unencrypted traffic, so it must never become a query, which the web server and HTTP GET may send.
     *
     * @param network the network, or null for the node's only one
     * @param endpoints the endpoints to capture, or an empty list for all
     * @param snapLength the number of bytes to record of each packet, or null for all
     * @param count the number of packets after which the capture ends, or null for no limit
     */
    @Operation(name = "capture", kind = STREAM)
    public record CapturePackets(
            @Nullable String network,
            List<String> endpoints,
            @Nullable Integer snapLength,
            @Nullable Long count) implements Request<CaptureReply> {}
}
