package io.dunlin.engine.spec.fields;

import static io.dunlin.engine.spec.fields.Draft.CONTAINER;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Translates mounts. A task specification has two kinds: {@link TaskOption#MOUNT}, and the short bind mounts of
 * {@link TaskSpec#mounts}, whose source the engine creates if it is missing. An unchanged mount keeps its kind.
 */
final class MountFields implements Subject {
    private static final String MOUNTS = CONTAINER + "/Mounts";

    @Override
    public void write(Rendering out) {
        ArrayNode mounts = out.container().putArray("Mounts");
        for (String mount : out.tasks().mounts()) {
            String[] parts = mount.split(":", -1);
            mounts.addObject()
                    .put("Type", "bind")
                    .put("Source", parts[0])
                    .put("Target", parts.length < 2 ? "" : parts[1])
                    .put("ReadOnly", mount.endsWith(":ro"));
        }
        out.tasks().all(TaskOption.MOUNT).forEach(mount -> write(mount, mounts.addObject()));
    }

    private static void write(TaskMount mount, ObjectNode json) {
        json.put("Type", mount.type().text())
                .put("Source", mount.source())
                .put("Target", mount.target())
                .put("ReadOnly", mount.isReadOnly());
        mount.propagation().ifPresent(mode -> json.putObject("BindOptions").put("Propagation", mode));
        boolean hasDriver = mount.driver().isPresent() || !mount.driverOptions().isEmpty();
        if (hasDriver || mount.isNoCopy() || !mount.labels().isEmpty()) {
            ObjectNode volume = json.putObject("VolumeOptions").put("NoCopy", mount.isNoCopy());
            volume.set("Labels", Json.object(mount.labels()));
            if (hasDriver) {
                volume.putObject("DriverConfig")
                        .put("Name", mount.driver().orElse(""))
                        .set("Options", Json.object(mount.driverOptions()));
            }
        }
        if (mount.tmpfsBytes() > 0 || mount.tmpfsMode().isPresent()) {
            json.putObject("TmpfsOptions")
                    .put("SizeBytes", mount.tmpfsBytes())
                    .put("Mode", mount.tmpfsMode().orElse(0));
        }
    }

    @Override
    public void read(Draft draft) {
        draft.ifChanged(MOUNTS, mounts -> read(draft, mounts));
        if (draft.written(MOUNTS).findValuesAsText("Consistency").stream().anyMatch(mode -> !mode.equals("default"))) {
            draft.warn(MOUNTS + "/Consistency", "has no effect on Linux");
        }
    }

    private static void read(Draft draft, JsonNode mounts) {
        List<String> shortBefore = draft.tasks().mounts();
        // Docker's format cannot tell a tmpfs mode of 0 from none.
        var existingMounts = new HashMap<TaskMount, TaskMount>();
        draft.tasks().all(TaskOption.MOUNT).stream()
                .filter(mount -> mount.tmpfsMode().orElse(-1) == 0)
                .forEach(mount ->
                        existingMounts.put(TaskMount.parse(mount.toString().replace(",tmpfs-mode=0", "")), mount));
        var shortMounts = new ArrayList<String>();
        var others = new ArrayList<TaskMount>();
        var targets = new HashSet<String>();
        for (JsonNode json : mounts) {
            TaskMount mount = parse(json);
            if (!targets.add(mount.target())) {
                throw new IllegalArgumentException("two mounts have the target " + mount.target() + ": remove one");
            }
            boolean canBeShort =
                    mount.type() == TaskMount.Type.BIND && mount.propagation().isEmpty();
            String text = mount.source() + ":" + json.path("Target").asText() + (mount.isReadOnly() ? ":ro" : "");
            Optional<String> existing = shortBefore.stream()
                    .filter(each -> canBeShort && (each.equals(text) || each.equals(text + ":rw")))
                    .findFirst();
            if (existing.isEmpty() && !json.at("/BindOptions/CreateMountpoint").asBoolean()) {
                others.add(existingMounts.getOrDefault(mount, mount));
            } else if (canBeShort) {
                shortMounts.add(existing.orElse(text));
            } else {
                throw new IllegalArgumentException("BindOptions.CreateMountpoint is supported only for a bind mount "
                        + "without Propagation: remove it from the mount at " + mount.target());
            }
        }
        if (!Set.copyOf(shortMounts).equals(Set.copyOf(shortBefore))) {
            draft.remove("mounts");
            shortMounts.forEach(mount -> draft.tasks(draft.tasks().mount(mount)));
        }
        draft.setUnordered(TaskOption.MOUNT, others);
    }

    /** Converts a mount to the syntax of {@code --mount}, and parses that. */
    private static TaskMount parse(JsonNode json) {
        var fields = new ArrayList<String>();
        BiConsumer<String, String> copy = (key, field) -> {
            if (!json.at(field).isMissingNode()) {
                fields.add(key + "=" + json.at(field).asText());
            }
        };
        copy.accept("type", "/Type");
        copy.accept("source", "/Source");
        copy.accept("target", "/Target");
        copy.accept("readonly", "/ReadOnly");
        copy.accept("bind-propagation", "/BindOptions/Propagation");
        copy.accept("volume-nocopy", "/VolumeOptions/NoCopy");
        copy.accept("volume-driver", "/VolumeOptions/DriverConfig/Name");
        copy.accept("tmpfs-size", "/TmpfsOptions/SizeBytes");
        if (json.path("TmpfsOptions").has("Mode")) {
            fields.add("tmpfs-mode="
                    + Long.toOctalString(json.at("/TmpfsOptions/Mode").asLong()));
        }
        for (Map.Entry<String, String> label : Draft.pairs(json.at("/VolumeOptions/Labels"))) {
            fields.add("volume-label=" + label.getKey() + "=" + label.getValue());
        }
        for (Map.Entry<String, String> option : Draft.pairs(json.at("/VolumeOptions/DriverConfig/Options"))) {
            fields.add("volume-opt=" + option.getKey() + "=" + option.getValue());
        }
        return TaskMount.parse(fields.stream()
                .map(field -> '"' + field.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining(",")));
    }
}
