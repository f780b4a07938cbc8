package io.dunlin.daemon.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint that a running node is to attach, on its way there. All but the name may be missing:
 *
 * <pre>{@code
 * {"name":"db","addresses":["10.1.0.9"],"namespace":"/run/netns/db","device":"eth0","routes":["0.0.0.0/0"],"service":"web","weight":2,"gateway":true}
 * }</pre>
 *
 * {@code "pid":1234} takes the place of {@code "namespace"}.
 */
public final class EndpointJson {
    private EndpointJson() {}

    /** Writes an endpoint that has a device. */
    public static ObjectNode toJson(EndpointSpec spec) {
        var json = JsonNodeFactory.instance.objectNode().put("name", spec.name());
        spec.addresses().stream().map(IpAddress::toString).forEach(json.putArray("addresses")::add);
        spec.routes().stream().map(Cidr::toString).forEach(json.putArray("routes")::add);
        switch (spec.place()) {
            case EndpointSpec.Place.NamespacePath(var path) -> json.put("namespace", path.toString());
            case EndpointSpec.Place.NamespacePid(long pid) -> json.put("pid", pid);
            case EndpointSpec.Place.OwnNamespace() -> {}
            case EndpointSpec.Place.InMemory() ->
                throw new IllegalArgumentException(
                        "endpoint \"" + spec.name() + "\" is in memory: only the node's own program has those");
        }
        return json.put("device", spec.device()).put("service", spec.service()).put("weight", spec.weight());
    }

    /**
     * Reads what {@link #toJson} writes.
     *
     * @throws BadInput what it asks for cannot be, and what can
     */
    public static EndpointSpec of(JsonNode json) {
        var fields = new RequestFields(
                json, "name", "addresses", "namespace", "pid", "device", "routes", "gateway", "service", "weight");
        try {
            String device = fields.text("device");
            Integer weight = fields.whole("weight");
            return new EndpointSpec(
                    fields.required("name"),
                    fields.texts("addresses").stream().map(IpAddress::parse).toList(),
                    device == null ? EndpointSpec.DEFAULT_DEVICE : device,
                    place(fields.text("namespace"), fields.whole("pid")),
                    fields.texts("routes").stream().map(Cidr::parse).toList(),
                    fields.text("service"),
                    weight == null ? 1 : weight);
        } catch (IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }

    /** Whether it reaches the outside through its node; null: as its network says. */
    public static @Nullable Boolean gateway(JsonNode json) {
        JsonNode gateway = json.get("gateway");
        if (gateway != null && !gateway.isBoolean()) {
            throw new BadInput("\"gateway\" " + gateway + ": allowed are true and false");
        }
        return gateway == null ? null : (Boolean) gateway.booleanValue();
    }

    private static EndpointSpec.Place place(@Nullable String namespace, @Nullable Integer pid) {
        if (namespace != null && pid != null) {
            throw new BadInput(
                    "both \"namespace\" and \"pid\" are given: keep the one that names the workload's namespace");
        }
        if (pid != null) {
            if (pid < 1) {
                throw new BadInput("pid " + pid + ": allowed are the numbers of running processes, from 1");
            }
            return new EndpointSpec.Place.NamespacePid(pid);
        }
        if (namespace == null) {
            return new EndpointSpec.Place.OwnNamespace();
        }
        if (!namespace.startsWith("/")) {
            throw new BadInput("namespace \"" + namespace + "\" is not an absolute path (like /run/netns/web1)");
        }
        return new EndpointSpec.Place.NamespacePath(Path.of(namespace));
    }
}
