package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.daemon.api.reply.WhoisReply;
import org.jspecify.annotations.Nullable;

/** The control API requests that identify the clients of a server. */
public final class CallerRequests {
    private CallerRequests() {}

    /**
     * Looks up the endpoint behind an overlay address.
     *
     * @param address an IP address. A port is ignored, so that a socket's remote address can be passed as it is printed
     * @param network the network to search, or null for the one whose subnets contain the address
     */
    @Operation(name = "whois", kind = QUERY)
    public record Whois(
            @JsonProperty(required = true) String address,
            @Nullable String network) implements Request<WhoisReply> {}
}
