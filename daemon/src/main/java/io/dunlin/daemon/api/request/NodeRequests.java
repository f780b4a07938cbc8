package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;
import static io.dunlin.daemon.api.request.Operation.Kind.STREAM;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import io.dunlin.daemon.api.reply.EngineApiReply;
import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.daemon.api.reply.MetricsReply;
import io.dunlin.daemon.api.reply.NetcheckReply;
import io.dunlin.daemon.api.reply.PingReply;
import io.dunlin.daemon.api.reply.PoolsReply;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.api.reply.StatsReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.reply.StreamReply;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.metrics.TextFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The control API requests for the local node's status, counters, configuration, address pools and encryption keys. */
public final class NodeRequests {
    private NodeRequests() {}

    /** Returns the node's problems, peers, networks, endpoints and services. */
    @Operation(name = "status", kind = QUERY)
    public record GetStatus() implements Request<StatusReply> {}

    /** Returns the path of the Engine API socket. It is available even when no node is running. */
    @Operation(name = "engine-api", kind = QUERY)
    public record GetEngineApi() implements Request<EngineApiReply> {}

    /** Returns the node's packet and drop counters. */
    @Operation(name = "stats", kind = QUERY)
    public record GetStats() implements Request<StatsReply> {}

    /**
     * Returns the node's metrics as text.
     *
     * @param format {@code openmetrics} (the default) or {@code prometheus}
     */
    @Operation(name = "metrics", kind = QUERY)
    public record GetMetrics(@Nullable String format) implements Request<MetricsReply> {
        public static GetMetrics of(TextFormat format) {
            return new GetMetrics(format.name().toLowerCase(Locale.ROOT));
        }
    }

    /**
     * Traces the next packets that pass through the node. Streams one line per packet, followed by an end marker.
     *
     * @param packets the number of packets to trace: a JSON number, or a string if it comes from an HTTP query
     *     parameter
     * @param endpoint a filter, like the other two; see {@link FlowRequests.ListFlows}
     */
    @Operation(name = "trace", kind = STREAM)
    public record TracePackets(
            @Nullable JsonNode packets,
            @Nullable String endpoint,
            @Nullable String service,
            @Nullable String verdict) implements Request<StreamReply> {
        public static TracePackets of(int packets, FlowSelection filter) {
            return new TracePackets(IntNode.valueOf(packets), filter.endpoint(), filter.service(), filter.verdict());
        }
    }

    /**
     * Probes once the path to each node that a name resolves to.
     *
     * @param target the name or address of a node, an endpoint or a service
     * @param timeout how long to wait for the responses, such as {@code 2s}
     */
    @Operation(name = "ping", kind = COMMAND)
    public record Ping(String target, @Nullable String timeout) implements Request<PingReply> {}

    /**
     * Follows a connection attempt, and returns what happens at each stage.
     *
     * @param target {@code NAME:PORT[/udp]}
     * @param from the local endpoint that connects, or null for a temporary one, or for an agent's own
     * @param network the client's network, or null for the one that has the target
     */
    @Operation(name = "explain", kind = COMMAND)
    public record Explain(
            @JsonProperty(required = true) String target,
            @Nullable String from,
            @Nullable String network) implements Request<ExplainReply> {}

    /**
     * Repeats the dial-back check, and returns its result with advice.
     *
     * @param timeout how long to wait for the check, such as {@code 10s}
     */
    @Operation(name = "netcheck", kind = COMMAND)
    public record Netcheck(@Nullable String timeout) implements Request<NetcheckReply> {}

    /**
     * Reloads the node's configuration file and returns the changes.
     *
     * @param check whether to report the changes without applying them (dry run)
     */
    @Operation(name = "reload", kind = COMMAND)
    public record Reload(boolean check) implements Request<ReloadReply> {}

    /** Returns the utilization of the address pools, and of each network's subnets. */
    @Operation(name = "pools", kind = QUERY)
    public record GetPools() implements Request<PoolsReply> {}

    /** Releases the addresses of a node that has failed permanently. */
    @Operation(name = "reclaim", kind = COMMAND)
    public record ReclaimAddresses(@Nullable String node) implements Request<PoolsReply.Reclaimed> {}

    /** Returns the key rotation status. */
    @Operation(name = "keys", kind = QUERY)
    public record GetKeys() implements Request<KeysReply> {}

    /** Starts a key rotation. The reply contains the status as it was before this rotation started. */
    @Operation(name = "rotate", kind = COMMAND)
    public record RotateKeys() implements Request<KeysReply> {}

    /**
     * Returns the IPsec security associations, including their keys. Requires that the node was started with
     * {@code --unsafe-show-keys}.
     */
    @Operation(name = "reveal", kind = COMMAND)
    public record RevealKeys() implements Request<KeysReply.Revealed> {}
}
