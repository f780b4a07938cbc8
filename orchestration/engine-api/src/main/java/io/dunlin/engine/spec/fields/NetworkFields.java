package io.dunlin.engine.spec.fields;

import static io.dunlin.engine.spec.fields.Draft.TEMPLATE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.NetworkAttachment;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates the networks of a service. Every service is in at least one, so a service that names none is put in the
 * ingress network, which a specification never shows.
 */
public final class NetworkFields implements Subject {
    private static final String NETWORKS = TEMPLATE + "/Networks";

    /** The field of the service itself that {@link #NETWORKS} replaced in API 1.25. */
    private static final String OBSOLETE = "Networks";

    /**
     * Replaces the names in a client's specification with IDs.
     *
     * @param shown the service's current specification, or a missing node
     * @throws ApiException with status 404 if a network does not exist
     */
    public static void resolve(ObjectNode spec, JsonNode shown, References references) {
        if (prefersObsoleteList(spec, shown)) {
            spec.withObject(TEMPLATE).set(OBSOLETE, spec.get(OBSOLETE));
        }
        for (JsonNode attachment : spec.at(NETWORKS)) {
            String target = attachment.path("Target").asText();
            SwarmNetwork network = references.findNetwork(target).orElseThrow(() -> notFound(target));
            if (network.isIngress()) {
                throw Draft.invalid(
                        NETWORKS, "a service cannot be attached to the ingress network \"" + target + "\"", null);
            }
            ((ObjectNode) attachment).put("Target", network.id());
        }
        updateObsoleteList(spec);
    }

    /** The list in the task template wins, as in Docker, unless the client has left it out or changed only the other. */
    private static boolean prefersObsoleteList(JsonNode spec, JsonNode shown) {
        JsonNode obsolete = spec.path(OBSOLETE);
        JsonNode current = spec.at(NETWORKS);
        boolean isUnchanged = obsolete.equals(shown.path(OBSOLETE));
        return !obsolete.isEmpty()
                && (current.isMissingNode()
                        || (!isUnchanged && (current.isEmpty() || current.equals(shown.at(NETWORKS)))));
    }

    /** Makes the obsolete list of a specification, if it has one, repeat that of the task template. */
    public static void updateObsoleteList(ObjectNode spec) {
        if (!spec.path(OBSOLETE).isEmpty()) {
            spec.putArray(OBSOLETE).addAll(spec.at(NETWORKS).valueStream().toList());
        }
    }

    private static RuntimeException notFound(String target) {
        if (List.of("host", "bridge", "none").contains(target)) {
            return Draft.invalid(
                    NETWORKS,
                    "the network \"" + target + "\" is not supported: use an overlay network, and publish ports in"
                            + " host mode",
                    null);
        }
        return ApiException.notFound("network " + target + " not found");
    }

    @Override
    public void write(Rendering out) {
        ArrayNode networks = out.template().putArray("Networks");
        References references = out.references();
        for (NetworkAttachment network : networks(out.service(), out.tasks())) {
            if (!references.isIngress(network.name())) {
                String id =
                        references.network(network.name()).map(SwarmNetwork::id).orElse(network.name());
                networks.addObject().put("Target", id).set("Aliases", Json.array(network.aliases()));
            }
        }
    }

    private static List<NetworkAttachment> networks(ServiceDefinition service, TaskSpec tasks) {
        List<NetworkAttachment> listed = tasks.all(TaskOption.NETWORK);
        return listed.isEmpty()
                ? service.network().stream().map(NetworkAttachment::of).toList()
                : listed;
    }

    @Override
    public void read(Draft draft) {
        draft.ifChanged(NETWORKS, json -> {
            List<NetworkAttachment> before = networks(draft.service(), draft.tasks());
            List<NetworkAttachment> after = merge(draft, before, parse(json, draft.references()));
            if (!after.equals(before)) {
                draft.setAll(TaskOption.NETWORK, after);
            }
        });
    }

    private static Map<String, NetworkAttachment> parse(JsonNode json, References references) {
        var networks = new LinkedHashMap<String, NetworkAttachment>();
        for (JsonNode attachment : json) {
            String name = references
                    .findNetwork(attachment.path("Target").asText())
                    .orElseThrow()
                    .name();
            if (networks.put(name, new NetworkAttachment(name, Draft.strings(attachment.path("Aliases")))) != null) {
                throw new IllegalArgumentException("network " + name + " is listed twice: remove one");
            }
        }
        return networks;
    }

    /** Keeps the order of the remaining networks, because the first carries the published ports. */
    private static List<NetworkAttachment> merge(
            Draft draft, List<NetworkAttachment> before, Map<String, NetworkAttachment> wanted) {
        var after = new ArrayList<NetworkAttachment>();
        // A service that is not isolated uses the ingress network like any other, and the client cannot see that.
        boolean keepsIngress = !draft.tasks().isSet(TaskOption.ISOLATED);
        for (NetworkAttachment old : before) {
            NetworkAttachment network = wanted.remove(old.name());
            if (network != null) {
                after.add(Set.copyOf(network.aliases()).equals(Set.copyOf(old.aliases())) ? old : network);
            } else if (keepsIngress && draft.references().isIngress(old.name())) {
                after.add(old);
            }
        }
        after.addAll(wanted.values());
        if (after.isEmpty()) {
            SwarmNetwork ingress = draft.references()
                    .ingress()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "a service without networks needs the ingress network: create it, or name a network"));
            after.add(NetworkAttachment.of(ingress.name()));
        }
        return after;
    }
}
