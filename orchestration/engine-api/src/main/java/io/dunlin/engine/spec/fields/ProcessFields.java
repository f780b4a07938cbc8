package io.dunlin.engine.spec.fields;

import static io.dunlin.engine.spec.fields.Draft.CONTAINER;
import static io.dunlin.engine.spec.fields.Draft.TEMPLATE;

import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.ImageReferences;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Translates what a task runs: its image, command, variables, user and health command, and how it is stopped. */
final class ProcessFields implements Subject {
    private static final List<String> SHELL = List.of("/bin/sh", "-c");
    private static final Duration DEFAULT_GRACE = Duration.ofSeconds(10);

    /** The names of the supported stop signals, by their numbers on Linux. */
    private static final Map<String, String> SIGNALS = Map.ofEntries(
            Map.entry("1", "HUP"),
            Map.entry("2", "INT"),
            Map.entry("3", "QUIT"),
            Map.entry("6", "ABRT"),
            Map.entry("9", "KILL"),
            Map.entry("10", "USR1"),
            Map.entry("12", "USR2"),
            Map.entry("14", "ALRM"),
            Map.entry("15", "TERM"),
            Map.entry("18", "CONT"),
            Map.entry("28", "WINCH"));

    @Override
    public void write(Rendering out) {
        TaskSpec tasks = out.tasks();
        ObjectNode container = out.container();
        container.put("Image", image(tasks));
        container.set("Args", Json.array(tasks.command().stream().skip(1).toList()));
        tasks.get(TaskOption.ENTRYPOINT)
                .ifPresent(words -> container.set("Command", Json.array(words.isEmpty() ? List.of("") : words)));
        container.set("Env", Json.array(tasks.environment()));
        tasks.directory().ifPresent(directory -> container.put("Dir", directory));
        tasks.user().ifPresent(user -> container.put("User", user));
        tasks.stopSignal().ifPresent(signal -> container.put("StopSignal", "SIG" + signal));
        if (!tasks.stopGrace().equals(DEFAULT_GRACE)) {
            insertDefaults(out);
        }
        tasks.get(TaskOption.HEALTH_CMD)
                .map(ProcessFields::test)
                .or(() -> Optional.of(List.of("NONE")).filter(_ -> tasks.isSet(TaskOption.NO_HEALTHCHECK)))
                .ifPresent(test -> container.withObjectProperty("Healthcheck").set("Test", Json.array(test)));
        out.template().put("ForceUpdate", tasks.round());
    }

    @Override
    public void insertDefaults(Rendering out) {
        out.container()
                .putIfAbsent(
                        "StopGracePeriod",
                        LongNode.valueOf(out.tasks().stopGrace().toNanos()));
    }

    /** Returns the image. Clients require one, so any other kind of task is shown as {@code KIND:PROGRAM}. */
    private static String image(TaskSpec tasks) {
        return prefix(tasks) + tasks.command().stream().findFirst().orElse("");
    }

    private static String prefix(TaskSpec tasks) {
        return tasks.kind().equals(TaskSpec.IMAGE) ? "" : tasks.kind() + ":";
    }

    private static List<String> test(List<String> command) {
        boolean isScript = command.size() == SHELL.size() + 1
                && command.subList(0, SHELL.size()).equals(SHELL);
        return isScript ? List.of("CMD-SHELL", command.getLast()) : join(List.of("CMD"), command);
    }

    @Override
    public void read(Draft draft) {
        draft.ifChanged(CONTAINER + "/Image", image -> readImage(draft, image.asText()));
        draft.ifChanged(CONTAINER + "/Args", args -> {
            List<String> first = draft.tasks().command().stream().limit(1).toList();
            draft.tasks(draft.tasks().command(join(first, Draft.strings(args))));
        });
        draft.ifChanged(CONTAINER + "/Command", command -> {
            List<String> words = Draft.strings(command);
            List<String> entrypoint = words.equals(List.of("")) ? List.of() : words;
            draft.setAll(TaskOption.ENTRYPOINT, words.isEmpty() ? List.of() : List.of(entrypoint));
        });
        draft.ifChanged(CONTAINER + "/Env", variables -> readEnvironment(draft, Draft.strings(variables)));
        draft.ifChanged(CONTAINER + "/Dir", path -> replace(draft, "directory", path.asText(), TaskSpec::directory));
        draft.ifChanged(CONTAINER + "/User", user -> replace(draft, "user", user.asText(), TaskSpec::user));
        draft.ifChanged(CONTAINER + "/StopSignal", signal -> readSignal(draft, signal.asText()));
        draft.ifChanged(CONTAINER + "/StopGracePeriod", nanos -> {
            Duration grace = nanos.isMissingNode() ? DEFAULT_GRACE : Draft.duration(nanos);
            if (!grace.equals(draft.tasks().stopGrace())) {
                draft.tasks(draft.tasks().stop(null, grace));
            }
        });
        draft.ifChanged(CONTAINER + "/Healthcheck/Test", test -> readTest(draft, Draft.strings(test)));
        if (!draft.isNew() && draft.isChanged(TEMPLATE + "/ForceUpdate")) {
            draft.tasks(draft.tasks().again());
        }
    }

    private static void readImage(Draft draft, String image) {
        TaskSpec tasks = draft.tasks();
        if (image.isBlank()) {
            throw new IllegalArgumentException("the image is missing: expected a name such as nginx:1.27");
        }
        if (!draft.isNew() && ImageReferences.areSame(image, image(tasks))) {
            return;
        }
        if (!image.startsWith(prefix(tasks))) {
            throw new IllegalArgumentException("this service runs no image, and the kind of its tasks cannot be "
                    + "changed: expected a value that starts with \"" + prefix(tasks) + "\"");
        }
        List<String> arguments = tasks.command().stream().skip(1).toList();
        draft.tasks(tasks.command(join(List.of(image.substring(prefix(tasks).length())), arguments)));
    }

    private static void readEnvironment(Draft draft, List<String> variables) {
        TaskSpec before = draft.tasks();
        draft.remove("environment");
        for (String variable : variables) {
            String[] pair = variable.split("=", 2);
            if (pair.length == 2) {
                draft.tasks(draft.tasks().environment(pair[0], pair[1]));
            } else {
                draft.tasks(draft.tasks().noEnvironment(variable));
                draft.warn(
                        CONTAINER + "/Env",
                        "has no value for " + variable + ": the variable is not set, unless the image sets it");
            }
        }
        if (Set.copyOf(before.environment()).equals(Set.copyOf(draft.tasks().environment()))) {
            draft.tasks(before);
        }
    }

    private static void readSignal(Draft draft, String text) {
        String name = SIGNALS.getOrDefault(text, text).toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
        if (!name.equals(draft.tasks().stopSignal().orElse(""))) {
            replace(draft, "stopSignal", name, (tasks, signal) -> tasks.stop(signal, tasks.stopGrace()));
        }
    }

    private static void replace(Draft draft, String key, String value, BiFunction<TaskSpec, String, TaskSpec> setter) {
        if (value.isEmpty()) {
            draft.remove(key);
        } else {
            draft.tasks(setter.apply(draft.tasks(), value));
        }
    }

    private static void readTest(Draft draft, List<String> test) {
        String form = test.isEmpty() ? "" : test.getFirst();
        List<String> words = test.stream().skip(1).toList();
        if (form.equals("CMD") || (form.equals("CMD-SHELL") && !words.isEmpty())) {
            draft.setAll(TaskOption.HEALTH_CMD, List.of(form.equals("CMD") ? words : join(SHELL, words)));
        } else if (test.isEmpty() || form.equals("NONE")) {
            draft.setAll(TaskOption.HEALTH_CMD, List.of());
        } else {
            throw new IllegalArgumentException("expected NONE, or CMD or CMD-SHELL followed by a command");
        }
        draft.set(TaskOption.NO_HEALTHCHECK, form.equals("NONE"), false);
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
