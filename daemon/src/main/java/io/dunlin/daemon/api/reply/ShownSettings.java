package io.dunlin.daemon.api.reply;

import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.ServiceSetting;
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

    private final SortedMap<String, List<String>> settings = new TreeMap<>();

    private ShownSettings() {}

    /** Returns the settings that differ from their defaults, by the name of their flag. */
    static Map<String, List<String>> of(TaskSpec spec, Replicas replicas) {
        var shown = new ShownSettings();
        for (ServiceSetting setting : ServiceSetting.GENERAL) {
            String name =
                    setting.usage().substring("--".length(), setting.usage().indexOf(' '));
            setting.format(spec, replicas).ifPresent(value -> shown.add(name, value));
        }
        spec.mounts().forEach(value -> shown.add(TaskOption.MOUNT.name(), value));
        replicas.spread().forEach(key -> shown.add("placement-pref", "spread=" + key));
        TaskOption.all().forEach(option -> shown.addOption(spec, option));
        return Collections.unmodifiableSortedMap(shown.settings);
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

    private void add(String name, String value) {
        settings.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }
}
