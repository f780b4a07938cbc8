package io.dunlin.daemon.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.List;

/**
 * A network that a running node is to take part in, on its way there. All but the name may be missing. Anybody may attach endpoints to it ({@code attachable}), unlike to
 * some of a swarm:
 *
 * <pre>{@code
 * {"name":"backend","vni":4096,"subnets":["10.1.0.0/24"],"encrypted":true,"internal":true,"mtu":1400,"gateway":false}
 * }</pre>
 */
public final class NetworkJson {
    private static final List<String> OF_SWARMS = List.of("gateways", "ranges", "ingress", "labels", "underlayMtu");

    private NetworkJson() {}

    public static ObjectNode toJson(NetworkSpec spec) {
        var json = JsonNodeFactory.instance.objectNode().put("name", spec.name());
        Vni vni = spec.vni();
        if (vni != null) {
            json.put("vni", vni.value());
        }
        spec.subnets().stream().map(Cidr::toString).forEach(json.putArray("subnets")::add);
        return json.put("encrypted", spec.isEncrypted())
                .put("internal", spec.isInternal())
                .put("mtu", spec.mtu());
    }

    /**
     * Reads what {@link #toJson} writes.
     *
     * @throws BadInput what it asks for cannot be, and what can
     */
    public static NetworkSpec of(JsonNode json) {
        var names = new ArrayList<>(
                List.of("name", "vni", "subnets", "encrypted", "internal", "gateway", "mtu", "attachable"));
        names.addAll(OF_SWARMS);
        var fields = new RequestFields(json, names.toArray(String[]::new));
        for (String each : OF_SWARMS) {
            if (json.has(each)) {
                throw new BadInput(
                        "\"" + each + "\" is for networks of a swarm: \"overlay-node swarm init\" begins one");
            }
        }
        try {
            Integer vni = fields.whole("vni");
            Integer mtu = fields.whole("mtu");
            return new NetworkSpec(
                    fields.required("name"),
                    vni == null ? null : new Vni(vni),
                    fields.texts("subnets").stream().map(Cidr::parse).toList(),
                    fields.yesOrNo("encrypted"),
                    fields.yesOrNo("internal"),
                    mtu == null ? 0 : mtu);
        } catch (IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }

    /** Whether its endpoints on that node reach the outside through it. */
    public static boolean hasGateway(JsonNode json) {
        return Boolean.TRUE.equals(EndpointJson.gateway(json));
    }
}
