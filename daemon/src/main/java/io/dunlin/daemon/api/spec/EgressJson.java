package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.daemon.config.GatewayReader;
import io.dunlin.node.GatewayRules;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.Cidr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON representation of the egress rules of a network or an endpoint. Its fields are those of {@code gateway} in the
 * configuration file.
 *
 * @param allow the allowed ranges, or null for all. An empty list allows nothing
 */
public record EgressJson(
        @JsonSetter(nulls = Nulls.SET) @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        List<String> allow,

        List<String> deny,
        List<String> hostPorts) {
    /**
     * Parses and validates the fields.
     *
     * @throws BadInput if a value is invalid
     */
    public GatewayRules toRules() {
        return BadInput.validated(() -> {
            GatewayRules rules = GatewayRules.DEFAULT.deny(ranges(deny));
            for (String text : hostPorts) {
                rules = rules.openHostPort(GatewayReader.port(text));
            }
            return allow == null ? rules : rules.allow(ranges(allow));
        });
    }

    private static List<Cidr> ranges(List<String> texts) {
        return texts.stream().map(Cidr::parse).toList();
    }
}
