package io.dunlin.engine.services;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.DockerTime;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.networks.NetworkJson;
import io.dunlin.engine.spec.SpecWriter;
import io.dunlin.engine.spec.fields.References;
import io.dunlin.node.PublishedPort;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.UpdateStatus;
import java.time.Instant;

/** Renders Docker's {@code Service} object. */
final class ServiceJson {
    private ServiceJson() {}

    static ObjectNode render(SwarmService service, SpecWriter writer, boolean insertsDefaults) {
        Revision revision = service.revision();
        ObjectNode json = Json.header(service.id(), service.revision());
        ServiceDefinition definition = service.definition();
        ObjectNode spec = insertsDefaults ? writer.specWithDefaults(definition) : writer.spec(definition);
        json.set("Spec", spec);
        service.previous().ifPresent(previous -> json.set("PreviousSpec", writer.spec(previous)));
        json.set("Endpoint", endpoint(service, spec.path("EndpointSpec"), writer.references()));
        service.update().ifPresent(update -> json.set("UpdateStatus", update(update)));
        if (service.replicas().isJob()) {
            ObjectNode job = json.putObject("JobStatus");
            job.putObject("JobIteration")
                    .put(
                            "Index",
                            service.tasksChanged().map(Instant::toEpochMilli).orElse(0L));
            job.put("LastExecution", DockerTime.format(service.tasksChanged().orElse(revision.created())));
        }
        return json;
    }

    private static ObjectNode endpoint(SwarmService service, JsonNode spec, References references) {
        ArrayNode ports = Json.array();
        for (PublishedPort port : service.published()) {
            JsonNode name = spec.path("Ports").path(ports.size()).path("Name");
            ObjectNode json = ports.addObject();
            if (name.isTextual()) {
                json.set("Name", name);
            }
            json.setAll(SpecWriter.port(port));
        }
        ArrayNode vips = virtualIps(service, references);

        ObjectNode endpoint = Json.object();
        ObjectNode allocated = endpoint.putObject("Spec");
        if (!ports.isEmpty() || !vips.isEmpty()) {
            allocated.put("Mode", "vip");
            spec.forEachEntry(allocated::set);
        }
        if (!ports.isEmpty()) {
            endpoint.set("Ports", ports);
        }
        if (!vips.isEmpty()) {
            endpoint.set("VirtualIPs", vips);
        }
        return endpoint;
    }

    private static ArrayNode virtualIps(SwarmService service, References references) {
        boolean usesIngress = service.published().stream().anyMatch(port -> !port.isOnHost())
                || service.tasks()
                        .filter(tasks -> tasks.isSet(TaskOption.ISOLATED))
                        .isEmpty();
        ArrayNode vips = Json.array();
        for (SwarmService.Network attachment : service.networks()) {
            references
                    .network(attachment.name())
                    .filter(network -> usesIngress || !network.isIngress())
                    .ifPresent(network -> attachment
                            .vips()
                            .forEach(vip -> vips.addObject()
                                    .put("NetworkID", network.id())
                                    .put("Addr", NetworkJson.withPrefix(network, vip))));
        }
        return vips;
    }

    private static ObjectNode update(UpdateStatus update) {
        ObjectNode json =
                Json.object().put("State", update.state().text()).put("StartedAt", DockerTime.format(update.started()));
        update.completed().ifPresent(time -> json.put("CompletedAt", DockerTime.format(time)));
        String usual = switch (update.state()) {
            case UPDATING -> "update in progress";
            case PAUSED -> "update paused";
            case COMPLETED -> "update completed";
            case ROLLBACK_STARTED -> "manually requested rollback";
            case ROLLBACK_PAUSED -> "rollback paused";
            case ROLLBACK_COMPLETED -> "rollback completed";
        };
        return json.put("Message", update.message().isEmpty() ? usual : update.message());
    }
}
