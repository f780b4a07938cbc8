package io.dunlin.daemon.api.reply;

import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.Durations;
import io.dunlin.swarm.spec.Fields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Lists a service's task settings in command-line syntax. The values of volume driver options and log driver options
 * are hidden where they may be credentials.
 */
final class ShownSettings {
    private static final String HIDDEN = "(hidden)";
    private static final String VOLUME_OPTION = "volume-opt";

    /** Matches the keys of log driver options that hold credentials, and values with a password in a URL. */
    private static final Pattern CREDENTIAL =
            Pattern.compile("(?is)[^=]*(token|pass|secret|key|auth|credential|header)[^=]*=.*|.*://.*@.*");

    private static final TaskSpec DEFAULTS = TaskSpec.of(Map.of());

    private final SortedMap<String, List<String>> settings = new TreeMap<>();

    private ShownSettings() {}

    /** Returns the settings that differ from their defaults, by the name of their flag. */
    static Map<String, List<String>> of(TaskSpec spec, Replicas replicas) {
        var shown = new ShownSettings();
        shown.addProcess(spec);
        shown.addPlacement(replicas);
        TaskOption.all().forEach(option -> shown.addOption(spec, option));
        return Collections.unmodifiableSortedMap(shown.settings);
    }

    private void addProcess(TaskSpec spec) {
        spec.directory().ifPresent(value -> add("workdir", value));
        spec.user().ifPresent(value -> add("user", value));
        spec.cpus().ifPresent(value -> add("limit-cpu", value));
        spec.memory().ifPresent(value -> add("limit-memory", value));
        spec.stopSignal().ifPresent(value -> add("stop-signal", value));
        spec.mounts().forEach(value -> add(TaskOption.MOUNT.name(), value));
        if (!spec.stopGrace().equals(DEFAULTS.stopGrace())) {
            add("stop-grace-period", Durations.format(spec.stopGrace()));
        }
        if (spec.restart() != DEFAULTS.restart()) {
            add("restart-condition", spec.restart().text());
        }
    }

    private void addPlacement(Replicas replicas) {
        replicas.spread().forEach(key -> add("placement-pref", "spread=" + key));
        addUnlessZero("reserve-cpu", replicas.reservedCpus());
        addUnlessZero("reserve-memory", replicas.reservedMemory());
        addUnlessZero("replicas-max-per-node", replicas.mostOnNode());
        addUnlessZero("max-concurrent", replicas.maxConcurrent());
    }

    private <T> void addOption(TaskSpec spec, TaskOption<T> option) {
        for (T value : spec.all(option)) {
            String text = option.format(value);
            if (option.equals(TaskOption.MOUNT)) {
                text = Fields.join(Fields.parse(text).stream()
                        .map(ShownSettings::mountField)
                        .toList());
            } else if (option.equals(TaskOption.LOG_OPT)
                    && CREDENTIAL.matcher(text).matches()) {
                text = hideValue(text);
            }
            add(option.name(), text);
        }
    }

    private static String mountField(Map.Entry<String, String> field) {
        String value = field.getKey().equals(VOLUME_OPTION) ? hideValue(field.getValue()) : field.getValue();
        return value.isEmpty() ? field.getKey() : field.getKey() + "=" + value;
    }

    private static String hideValue(String pair) {
        return pair.split("=", 2)[0] + "=" + HIDDEN;
    }

    private void addUnlessZero(String name, Number value) {
        if (value.doubleValue() != 0) {
            add(name, value);
        }
    }

    private void add(String name, Object value) {
        settings.computeIfAbsent(name, _ -> new ArrayList<>()).add(value.toString());
    }
}
