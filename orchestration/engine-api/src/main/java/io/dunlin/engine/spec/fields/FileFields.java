package io.dunlin.engine.spec.fields;

import static io.dunlin.engine.spec.fields.Draft.CONTAINER;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSecret;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Translates references to secrets and configs, which a task sees as files. */
public final class FileFields implements Subject {
    private static final int DEFAULT_MODE = 0444;

    /** The parts that a reference to a secret and one to a config have in common. */
    private record File(String source, String target, int uid, int gid, int mode) {}

    /** Gives each reference in a client's specification both a name and an ID, and a file. */
    public static void resolve(ObjectNode spec, References references) {
        resolve(spec, "Secret", references.secrets());
        resolve(spec, "Config", references.configs());
    }

    private static void resolve(ObjectNode spec, String kind, Map<String, String> ids) {
        String field = CONTAINER + "/" + kind + "s";
        for (JsonNode element : spec.at(field)) {
            var reference = (ObjectNode) element;
            String id = reference.path(kind + "ID").asText();
            String name = reference.path(kind + "Name").asText();
            Map.Entry<String, String> found = ids.entrySet().stream()
                    .filter(each -> id.isEmpty()
                            ? each.getKey().equals(name)
                            : each.getValue().equals(id))
                    .filter(each -> name.isEmpty() || each.getKey().equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> Draft.invalid(
                            field,
                            kind.toLowerCase(Locale.ROOT) + " not found: "
                                    + (name.isEmpty() || id.isEmpty() ? name + id : name + " with ID " + id),
                            null));
            if (reference.has("Runtime")) {
                throw Draft.invalid(field, "a Runtime target applies only to Windows: use a File", null);
            }
            reference.put(kind + "Name", found.getKey()).put(kind + "ID", found.getValue());
            reference.putIfAbsent(
                    "File", Json.object().put("Name", found.getKey()).put("Mode", DEFAULT_MODE));
        }
    }

    @Override
    public void write(Rendering out) {
        ArrayNode secrets = out.container().putArray("Secrets");
        for (TaskSecret secret : out.tasks().secrets()) {
            var file = new File(secret.source(), secret.target(), secret.uid(), secret.gid(), secret.mode());
            write(file, "Secret", out.references().secrets(), secrets.addObject());
        }
        ArrayNode configs = out.container().putArray("Configs");
        for (TaskConfig config : out.tasks().all(TaskOption.CONFIG)) {
            var file = new File(config.source(), config.target(), config.uid(), config.gid(), config.mode());
            write(file, "Config", out.references().configs(), configs.addObject());
        }
    }

    private static void write(File file, String kind, Map<String, String> ids, ObjectNode json) {
        json.put(kind + "ID", ids.getOrDefault(file.source(), ""))
                .put(kind + "Name", file.source())
                .putObject("File")
                .put("Name", file.target())
                .put("UID", Integer.toString(file.uid()))
                .put("GID", Integer.toString(file.gid()))
                .put("Mode", file.mode());
    }

    @Override
    public void read(Draft draft) {
        draft.ifChanged(CONTAINER + "/Secrets", json -> {
            List<TaskSecret> secrets = files(json, "Secret", TaskSecret.DIRECTORY + "/")
                    .map(file -> new TaskSecret(file.source(), file.target(), file.uid(), file.gid(), file.mode()))
                    .toList();
            requireDistinct(secrets.stream().map(TaskSecret::path));
            if (!Set.copyOf(secrets).equals(Set.copyOf(draft.tasks().secrets()))) {
                draft.remove("secrets");
                secrets.forEach(secret -> draft.tasks(draft.tasks().secret(secret)));
            }
        });
        draft.ifChanged(CONTAINER + "/Configs", json -> {
            List<TaskConfig> configs = files(json, "Config", "/")
                    .map(file -> new TaskConfig(file.source(), file.target(), file.uid(), file.gid(), file.mode()))
                    .toList();
            requireDistinct(configs.stream().map(TaskConfig::containerPath));
            draft.setUnordered(TaskOption.CONFIG, configs);
        });
    }

    /** Reads references. A relative path is made absolute in the given directory. */
    private static Stream<File> files(JsonNode references, String kind, String directory) {
        return references.valueStream().map(reference -> {
            JsonNode file = reference.path("File");
            String target = file.path("Name").asText();
            return new File(
                    reference.path(kind + "Name").asText(),
                    target.indexOf('/') > 0 ? directory + target.replaceFirst("^\\./", "") : target,
                    owner(file, "UID"),
                    owner(file, "GID"),
                    Draft.count(file.path("Mode")));
        });
    }

    private static int owner(JsonNode file, String name) {
        String text = file.path(name).asText();
        if (!text.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException("File." + name + " \"" + text + "\": expected a number");
        }
        return Integer.parseInt(text);
    }

    private static void requireDistinct(Stream<String> paths) {
        var seen = new HashSet<String>();
        paths.forEach(path -> {
            if (!seen.add(path)) {
                throw new IllegalArgumentException("two files have the target " + path + ": remove one");
            }
        });
    }
}
