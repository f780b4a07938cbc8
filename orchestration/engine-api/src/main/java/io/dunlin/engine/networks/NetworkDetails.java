package io.dunlin.engine.networks;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.EngineReply;
import io.dunlin.docker.engine.StandIns.StandIn;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceStatus;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;

/** Renders a swarm network for {@code docker network inspect}, which adds what this node knows about it. */
record NetworkDetails(EngineHost host, HostEngine engine) {
    ObjectNode of(SwarmNetwork network, List<StandIn> standIns, Request request) throws IOException {
        ObjectNode json = NetworkJson.of(network, request.version());
        for (StandIn standIn : standIns) {
            EngineReply reply = engine.get(request.version(), "/networks/" + standIn.id());
            if (reply.isSuccess() && reply.json().path("Containers") instanceof ObjectNode containers) {
                json.withObjectProperty("Containers").setAll(containers);
            }
        }
        if (request.flag("verbose")) {
            host.overlay().stream()
                    .flatMap(node -> node.networks().stream())
                    .filter(joined -> joined.vni().value() == network.vni())
                    .forEach(joined -> json.set("Services", services(joined)));
        }
        return json;
    }

    private static ObjectNode services(OverlayNetwork network) {
        ObjectNode all = Json.object();
        for (ServiceStatus service : network.services().all()) {
            ObjectNode json = all.putObject(service.spec().name())
                    .put("VIP", ipv4(service.spec().vips()));
            json.putArray("Ports");
            ArrayNode tasks = json.put("LocalLBIndex", 0).putArray("Tasks");
            service.backends()
                    .forEach(backend -> tasks.addObject()
                            .put("Name", backend.name())
                            .put("EndpointID", "")
                            .put("EndpointIP", ipv4(backend.addresses()))
                            .putObject("Info")
                            .put("Node", backend.node()));
        }
        return all;
    }

    private static String ipv4(List<IpAddress> addresses) {
        return addresses.stream()
                .filter(IpAddress::isIpv4)
                .findFirst()
                .map(IpAddress::toString)
                .orElse("");
    }
}
