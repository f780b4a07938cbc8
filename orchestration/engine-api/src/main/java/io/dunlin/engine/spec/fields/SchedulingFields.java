package io.dunlin.engine.spec.fields;

import static io.dunlin.engine.spec.fields.Draft.TEMPLATE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.Replicas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates how many tasks run and where: the mode, the placement and the resources. */
final class SchedulingFields implements Subject {
    private static final String PLACEMENT = TEMPLATE + "/Placement";
    private static final String RESOURCES = TEMPLATE + "/Resources";
    private static final double NANO = 1e9;
    private static final double MILLI = 1e3;
    private static final Pattern CONSTRAINT = Pattern.compile(
            "\\s*+((?:node|engine)\\.labels\\.)?([^\\s=!]++)\\s*+([=!]=)(.*+)", Pattern.CASE_INSENSITIVE);

    /** What tasks can be spread over. Docker silently skips any other preference. */
    private static final Pattern ATTRIBUTE = Pattern.compile(
            "(node|engine)\\.labels\\..+|node\\.(id|hostname|role|platform\\.(os|arch))", Pattern.CASE_INSENSITIVE);

    /** The architectures on which a node can run containers, each by the names of Go and of the kernel. */
    private static final List<List<String>> ARCHITECTURES =
            List.of(List.of("amd64", "x86_64"), List.of("arm64", "aarch64"));

    @Override
    public void write(Rendering out) {
        Replicas replicas = out.replicas();
        ObjectNode mode = out.spec().putObject("Mode");
        switch (replicas.mode()) {
            case REPLICATED -> mode.putObject("Replicated").put("Replicas", replicas.count());
            case GLOBAL -> mode.putObject("Global");
            case REPLICATED_JOB ->
                mode.putObject("ReplicatedJob")
                        .put("MaxConcurrent", concurrency(replicas))
                        .put("TotalCompletions", replicas.count());
            case GLOBAL_JOB -> mode.putObject("GlobalJob");
        }

        ObjectNode placement = out.template().putObject("Placement").put("MaxReplicas", replicas.mostOnNode());
        placement.set("Constraints", Json.array(replicas.constraints()));
        ArrayNode preferences = placement.putArray("Preferences");
        replicas.spread()
                .forEach(key -> preferences.addObject().putObject("Spread").put("SpreadDescriptor", key));

        ObjectNode resources = out.template().withObjectProperty("Resources");
        write(
                resources,
                "Limits",
                out.tasks().cpus().orElse(0.0),
                out.tasks().memory().orElse(0L));
        write(resources, "Reservations", replicas.reservedCpus(), replicas.reservedMemory());
    }

    private static int concurrency(Replicas job) {
        return job.maxConcurrent() == 0 ? job.count() : job.maxConcurrent();
    }

    private static void write(ObjectNode resources, String name, double cpus, long memory) {
        if (cpus != 0 || memory != 0) {
            resources
                    .withObjectProperty(name)
                    .put("NanoCPUs", Math.round(cpus * NANO))
                    .put("MemoryBytes", memory);
        }
    }

    @Override
    public void read(Draft draft) {
        draft.ifChanged("/Mode", mode -> {
            Replicas before = draft.replicas();
            rebuild(draft, mode(mode), before.constraints(), before.spread());
        });
        if (draft.isChanged(PLACEMENT + "/Constraints") || draft.isChanged(PLACEMENT + "/Platforms")) {
            List<String> constraints = Stream.concat(
                            Draft.strings(draft.written(PLACEMENT + "/Constraints")).stream(),
                            constraints(draft.written(PLACEMENT + "/Platforms")))
                    .map(SchedulingFields::normalize)
                    .distinct()
                    .toList();
            rebuild(draft, draft.replicas(), constraints, draft.replicas().spread());
        }
        draft.ifChanged(PLACEMENT + "/Preferences", preferences -> {
            var spread = new ArrayList<String>();
            for (String key : preferences.findValuesAsText("SpreadDescriptor")) {
                if (ATTRIBUTE.matcher(key).matches()) {
                    spread.add(key);
                } else {
                    draft.warn(PLACEMENT + "/Preferences", "ignores \"" + key + "\": expected node.labels.NAME");
                }
            }
            rebuild(draft, draft.replicas(), draft.replicas().constraints(), spread);
        });
        draft.ifChanged(
                PLACEMENT + "/MaxReplicas",
                most -> draft.replicas(draft.replicas().mostOnNode(Draft.count(most))));
        readResources(draft);
    }

    private static void readResources(Draft draft) {
        draft.ifChanged(
                RESOURCES + "/Limits/NanoCPUs",
                cpus -> draft.tasks(draft.tasks().cpus(cpus.asDouble() / NANO)));
        draft.ifChanged(
                RESOURCES + "/Limits/MemoryBytes",
                bytes -> draft.tasks(draft.tasks().memory(bytes.asLong())));
        draft.ifChanged(RESOURCES + "/Reservations", reserved -> {
            // The managers store thousandths of a CPU.
            double cpus = Math.round(reserved.path("NanoCPUs").asDouble() / (NANO / MILLI)) / MILLI;
            draft.replicas(
                    draft.replicas().reserve(cpus, reserved.path("MemoryBytes").asLong()));
        });
        if (!draft.written(RESOURCES + "/SwapBytes").isMissingNode()) {
            throw Draft.invalid(RESOURCES + "/SwapBytes", "Dunlin does not support a swap limit: remove it", null);
        }
        if (draft.written(RESOURCES + "/MemorySwappiness").asLong(-1) >= 0) {
            draft.warn(RESOURCES + "/MemorySwappiness", "has no effect: tasks have their host's swappiness");
        }
    }

    private static Replicas mode(JsonNode mode) {
        if (mode.size() > 1) {
            throw new IllegalArgumentException("expected only one of Replicated, Global, ReplicatedJob and GlobalJob");
        }
        if (mode.has("Replicated")) {
            return Replicas.of(Draft.count(mode.at("/Replicated/Replicas")));
        }
        if (mode.has("ReplicatedJob")) {
            return Replicas.job(Draft.count(mode.at("/ReplicatedJob/TotalCompletions")))
                    .maxConcurrent(Draft.count(mode.at("/ReplicatedJob/MaxConcurrent")));
        }
        return mode.has("Global") ? Replicas.onEveryNode() : Replicas.globalJob();
    }

    /** Replaces the settings for which {@link Replicas} has no setter, and keeps the others. */
    private static void rebuild(Draft draft, Replicas mode, List<String> constraints, List<String> spread) {
        Replicas before = draft.replicas();
        Replicas after = switch (mode.mode()) {
            case REPLICATED -> Replicas.of(mode.count());
            case GLOBAL -> Replicas.onEveryNode();
            case REPLICATED_JOB -> Replicas.job(mode.count()).maxConcurrent(mode.maxConcurrent());
            case GLOBAL_JOB -> Replicas.globalJob();
        };
        for (String constraint : constraints) {
            after = after.constraint(constraint);
        }
        for (String key : spread) {
            after = after.spread(key);
        }
        after = after.reserve(before.reservedCpus(), before.reservedMemory())
                .mostOnNode(before.mostOnNode())
                .update(before.update());
        draft.replicas(before.hasRollbackPolicy() ? after.rollback(before.rollback()) : after);
    }

    /** Returns the constraints that keep tasks off the nodes for which the image was not built. */
    private static Stream<String> constraints(JsonNode platforms) {
        if (platforms.isEmpty()) {
            return Stream.empty();
        }
        List<String> built = platforms
                .valueStream()
                .filter(platform -> platform.path("OS").asText("linux").equalsIgnoreCase("linux"))
                .map(platform -> platform.path("Architecture").asText().toLowerCase(Locale.ROOT))
                .toList();
        if (built.isEmpty()) {
            return Stream.of("node.platform.os!=linux");
        }
        return ARCHITECTURES.stream()
                .filter(names -> !built.contains("") && Collections.disjoint(names, built))
                .map(names -> "node.platform.arch!=" + names.getLast());
    }

    /** Returns a constraint in the form that the managers store. They refuse an invalid one. */
    private static String normalize(String constraint) {
        Matcher parts = CONSTRAINT.matcher(constraint);
        if (!parts.matches()) {
            return constraint;
        }
        String key = parts.group(1) == null
                ? parts.group(2).toLowerCase(Locale.ROOT)
                : parts.group(1).toLowerCase(Locale.ROOT) + parts.group(2);
        return key + parts.group(3) + parts.group(4).strip();
    }
}
