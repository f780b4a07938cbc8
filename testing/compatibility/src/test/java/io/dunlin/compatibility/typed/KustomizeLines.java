package io.dunlin.compatibility.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists the names in the Kustomize component that users' manifests set, select or patch. Only the files that
 * {@code kustomization.yaml} refers to count. Timeouts, resource limits and the image's tag are free to change.
 */
final class KustomizeLines {
    private static final Path COMPONENT = Path.of("../../packaging/kubernetes");
    private static final YAMLMapper YAML = new YAMLMapper();

    private final Set<String> lines = new TreeSet<>();

    private KustomizeLines() {}

    static Set<String> current() throws IOException {
        var found = new KustomizeLines();
        JsonNode component = read("kustomization.yaml");
        for (JsonNode file : component.path("resources")) {
            found.addResource(read(file.asText()));
        }
        for (JsonNode file : component.path("configurations")) {
            read(file.asText()).findValuesAsText("path").forEach(path -> found.add("name reference", path));
        }
        for (JsonNode patch : component.path("patches")) {
            found.addPatch(patch);
        }
        return found.lines;
    }

    private static JsonNode read(String file) throws IOException {
        return YAML.readTree(COMPONENT.resolve(file).toFile());
    }

    private void addResource(JsonNode resource) {
        if (text(resource, "/kind").equals("ComponentSettings")) { // Only its variable reaches the output.
            addVariable(resource.path("options"));
            return;
        }
        String name = text(resource, "/kind") + " " + text(resource, "/metadata/name");
        add("resource", name);
        addPairs("resource " + name + " selects", resource.at("/spec/selector"));
        resource.at("/spec/ports").forEach(port -> add("resource", name, "port", name(port), text(port, "/port")));
    }

    private void addPatch(JsonNode patch) throws IOException {
        JsonNode body = patch.has("path") ? read(text(patch, "/path")) : YAML.readTree(text(patch, "/patch"));
        for (String kind : text(patch, "/target/kind").split("\\|", -1)) {
            String target = kind + " with " + text(patch, "/target/labelSelector");
            if (body.isObject()) {
                add(target, "gets the agent");
            }
            for (JsonNode operation : body.findParents("op")) {
                if (text(operation, "/path").contains("/metadata/")
                        || operation.path("value").isObject()) {
                    add(target, "gets", text(operation, "/path"), text(operation, "/value/httpGet/path"));
                }
            }
        }
        addPod(body.at("/spec/template"));
    }

    private void addPod(JsonNode pod) {
        addPairs("label", pod.at("/metadata/labels"));
        addPairs("annotation", pod.at("/metadata/annotations"));
        pod.at("/spec/volumes").forEach(volume -> add("volume", name(volume)));
        pod.findValuesAsText("secretName").forEach(secret -> add("secret", secret));
        for (JsonNode container : pod.at("/spec/initContainers")) {
            add("init container", name(container), text(container, "/image").replaceFirst(":[^:/]*$", ""));
        }
        for (JsonNode container : pod.at("/spec/containers")) {
            container.path("ports").forEach(port -> add("port", name(port), text(port, "/containerPort")));
            container.path("volumeMounts").forEach(mount -> add("mount", name(mount), text(mount, "/mountPath")));
            container.path("env").forEach(this::addVariable);
        }
    }

    private void addVariable(JsonNode variable) {
        add("variable", name(variable));
        for (JsonNode field : variable.findValues("fieldRef")) {
            add("variable", name(variable), "from", text(field, "/fieldPath"));
        }
        for (String kind : List.of("configMapKeyRef", "secretKeyRef")) {
            for (JsonNode source : variable.findValues(kind)) {
                add("variable", name(variable), "from", kind, name(source), text(source, "/key"));
            }
        }
        if (text(variable, "/value").startsWith("/")) { // The path of the key file names a key of the user's Secret.
            add("variable", name(variable), "is", text(variable, "/value"));
        }
    }

    private void addPairs(String kind, JsonNode pairs) {
        pairs.properties()
                .forEach(pair -> add(kind, pair.getKey() + "=" + pair.getValue().asText()));
    }

    private void add(String... words) {
        lines.add("kustomize " + String.join(" ", words).strip());
    }

    private static String name(JsonNode node) {
        return text(node, "/name");
    }

    private static String text(JsonNode node, String pointer) {
        return node.at(pointer).asText();
    }
}
