package io.dunlin.engine.tasks;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.DockerTime;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.networks.NetworkJson;
import io.dunlin.engine.spec.SpecWriter;
import io.dunlin.node.PublishedPort;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Renders the tasks of one request as Docker's {@code Task} objects. Not thread-safe. */
final class TaskJson {
    private final Inventory inventory;
    private final SpecWriter specs;
    private final Map<String, SwarmNetwork> networksByName = new HashMap<>();

    /** The specification that was rendered last. The tasks of a service are listed together, and most share one. */
    private Optional<RenderedSpec> last = Optional.empty();

    private record RenderedSpec(String service, TaskSpec spec, ObjectNode json) {}

    TaskJson(Swarm swarm, Inventory inventory) throws IOException {
        this.inventory = inventory;
        this.specs = SpecWriter.of(swarm);
        swarm.networks().forEach(network -> networksByName.put(network.name(), network));
    }

    ObjectNode render(SwarmTask task) {
        Optional<SwarmService> service = inventory.service(task);
        boolean isJob = service.filter(each -> each.replicas().isJob()).isPresent();
        List<PublishedPort> ports = service.map(SwarmService::published).orElse(List.of());
        TaskStatus status = inventory.status(task);

        ObjectNode json = Json.header(task.id(), task.revision());
        json.putObject("Labels");
        json.set("Spec", spec(task, service));
        json.put("ServiceID", task.serviceId());
        int slot = isJob ? task.slot() - 1 : task.slot(); // Docker numbers the slots of a job from 0.
        if (slot > 0) {
            json.put("Slot", slot);
        }
        if (!task.nodeId().isEmpty()) {
            json.put("NodeID", task.nodeId());
        }
        json.set("Status", status(task, status, ports));
        json.put("DesiredState", status.desired());
        ArrayNode attachments = status.hasAddresses() ? attachments(task, ports) : Json.array();
        if (!attachments.isEmpty()) {
            json.set("NetworksAttachments", attachments);
        }
        if (isJob && CurrentTasks.isOfCurrentRun(task, service.get())) {
            json.putObject("JobIteration")
                    .put(
                            "Index",
                            service.get()
                                    .tasksChanged()
                                    .map(Instant::toEpochMilli)
                                    .orElse(0L));
        }
        return json;
    }

    private ObjectNode spec(SwarmTask task, Optional<SwarmService> service) {
        RenderedSpec rendered = last.filter(each ->
                        each.service().equals(task.serviceId()) && each.spec().equals(task.spec()))
                .orElseGet(() -> new RenderedSpec(
                        task.serviceId(), task.spec(), specs.taskSpec(task.spec(), service.orElse(null))));
        last = Optional.of(rendered);
        return rendered.json();
    }

    private static ObjectNode status(SwarmTask task, TaskStatus status, List<PublishedPort> ports) {
        ObjectNode json = Json.object()
                .put("Timestamp", DockerTime.format(task.since()))
                .put("State", status.state())
                .put("Message", status.message());
        if (!status.error().isEmpty()) {
            json.put("Err", status.error());
        }
        if (!task.isPending() && task.state() != SwarmTask.State.ASSIGNED) {
            // A task that has been restarted in place still has the exit code of its previous run.
            boolean hasExited = task.result().isPresent() || task.state() == SwarmTask.State.FAILED;
            json.putObject("ContainerStatus")
                    .put("ContainerID", task.containerId())
                    .put("PID", 0)
                    .put("ExitCode", hasExited ? task.exitCode().orElse(0) : 0);
        }
        ObjectNode portStatus = json.putObject("PortStatus");
        if (status.isRunning()) {
            ports.stream()
                    .filter(PublishedPort::isOnHost)
                    .forEach(port -> portStatus.withArrayProperty("Ports").add(SpecWriter.port(port)));
        }
        return json;
    }

    /** An isolated task that publishes no port is in the ingress network only because it needs some network. */
    private ArrayNode attachments(SwarmTask task, List<PublishedPort> ports) {
        boolean hidesIngress =
                task.spec().isSet(TaskOption.ISOLATED) && ports.stream().allMatch(PublishedPort::isOnHost);
        ArrayNode all = Json.array();
        task.addresses().forEach((name, addresses) -> {
            SwarmNetwork network = networksByName.get(name);
            if (network != null && !addresses.isEmpty() && !(network.isIngress() && hidesIngress)) {
                ObjectNode attachment = all.addObject().set("Network", NetworkJson.forTask(network));
                ArrayNode texts = attachment.putArray("Addresses");
                addresses.forEach(address -> texts.add(NetworkJson.withPrefix(network, address)));
            }
        });
        return all;
    }
}
