package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.daemon.api.reply.ConfigsReply;
import io.dunlin.daemon.api.spec.Confidential;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The control API requests for swarm configs. The {@code config} field is the config's name; an existing config may
 * also be identified by its ID.
 */
public final class ConfigRequests {
    private ConfigRequests() {}

    /** Lists all configs without their content, or returns the given one with its content. */
    @Operation(name = "configs", kind = QUERY)
    public record ListConfigs(@Nullable String config) implements Request<ConfigsReply> {}

    /**
     * Creates a config.
     *
     * @param data the content in Base64 (RFC 4648)
     */
    @Operation(name = CreateConfig.NAME, kind = COMMAND)
    public record CreateConfig(
            @JsonProperty(required = true) String config,
            @Confidential @JsonProperty(required = true) String data,
            Map<String, String> labels)
            implements Request<ConfigsReply> {
        public static final String NAME = "create-config";

        /** Returns a string representation that omits the config's content. */
        @Override
        public String toString() {
            return "CreateConfig[config=" + config + "]";
        }
    }

    /** Removes a config and returns its metadata. */
    @Operation(name = "remove-config", kind = COMMAND)
    public record RemoveConfig(
            @JsonProperty(required = true) String config) implements Request<ConfigsReply> {}
}
