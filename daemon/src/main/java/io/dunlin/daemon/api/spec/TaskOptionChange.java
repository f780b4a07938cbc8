package io.dunlin.daemon.api.spec;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.NetworkAttachment;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The part of a {@link TaskChange} that sets and removes {@link TaskOption}s by name. Removals are applied first.
 *
 * <p>As in Docker, some options affect others: the health options and {@code no-healthcheck} replace each other, a log
 * driver discards the earlier log options, and {@linkplain CapabilityChange capabilities} cancel each other.
 *
 * @param options the values to set or add, in command-line syntax
 * @param withoutOptions the keys of the values to remove; an empty list removes the whole option
 */
public record TaskOptionChange(
        @Confidential Map<String, List<String>> options, Map<String, List<String>> withoutOptions) {
    public static final TaskOptionChange NONE = new TaskOptionChange(Map.of(), Map.of());

    private static final List<TaskOption<?>> HEALTH = List.of(
            TaskOption.HEALTH_CMD,
            TaskOption.HEALTH_INTERVAL,
            TaskOption.HEALTH_TIMEOUT,
            TaskOption.HEALTH_RETRIES,
            TaskOption.HEALTH_START_PERIOD,
            TaskOption.HEALTH_START_INTERVAL);

    <T> List<T> values(TaskOption<T> option) {
        return options.getOrDefault(option.name(), List.of()).stream()
                .map(option::parse)
                .toList();
    }

    boolean removes(TaskOption<?> option) {
        return withoutOptions.containsKey(option.name());
    }

    /** Returns a copy that leaves the given options unchanged. */
    TaskOptionChange except(List<TaskOption<?>> others) {
        var set = new HashMap<>(options);
        var removed = new HashMap<>(withoutOptions);
        for (TaskOption<?> option : others) {
            set.remove(option.name());
            removed.remove(option.name());
        }
        return new TaskOptionChange(set, removed);
    }

    /** Returns a copy that does not add the given value. */
    <T> TaskOptionChange except(TaskOption<T> option, T value) {
        var set = new HashMap<>(options);
        set.put(
                option.name(),
                values(option).stream()
                        .filter(each -> !each.equals(value))
                        .map(option::format)
                        .toList());
        return new TaskOptionChange(set, withoutOptions);
    }

    TaskSpec applyTo(TaskSpec before) {
        TaskSpec spec = withoutSuperseded(before);
        for (Map.Entry<String, List<String>> removal : withoutOptions.entrySet()) {
            TaskOption<?> option = named(removal.getKey());
            spec = removal.getValue().isEmpty() ? spec.unset(option) : spec;
            for (String key : removal.getValue()) {
                spec = remove(spec, option, key);
            }
        }
        for (String name : options.keySet()) {
            spec = CapabilityChange.OPTIONS.contains(named(name)) ? spec : set(spec, named(name));
        }
        spec = new CapabilityChange(values(TaskOption.CAP_ADD), values(TaskOption.CAP_DROP)).applyTo(spec);
        if (!before.all(TaskOption.NETWORK).isEmpty()
                && spec.all(TaskOption.NETWORK).isEmpty()) {
            throw new BadInput("cannot remove the last network of a service: add another network in the same update");
        }
        return spec;
    }

    private TaskSpec withoutSuperseded(TaskSpec before) {
        boolean hasCommand = !values(TaskOption.HEALTH_CMD).isEmpty();
        boolean isDisabled = values(TaskOption.NO_HEALTHCHECK).contains(true);
        if (hasCommand && isDisabled) {
            throw new BadInput("health-cmd and no-healthcheck cannot be combined: use only one");
        }
        TaskSpec spec = before;
        if (isDisabled && !before.isSet(TaskOption.NO_HEALTHCHECK)) {
            for (TaskOption<?> option : HEALTH) {
                spec = spec.unset(option);
            }
        } else if (!isDisabled
                && HEALTH.stream().anyMatch(option -> options.containsKey(option.name()) || removes(option))) {
            spec = spec.unset(TaskOption.NO_HEALTHCHECK);
        }
        if (!values(TaskOption.LOG_DRIVER).isEmpty()) {
            // Options that are given again keep their places, so that no task is replaced for their order.
            List<Map.Entry<String, String>> given = values(TaskOption.LOG_OPT);
            for (Map.Entry<String, String> option : before.all(TaskOption.LOG_OPT)) {
                spec = given.contains(option) ? spec : spec.remove(TaskOption.LOG_OPT, option.getKey());
            }
        }
        return spec;
    }

    private <T> TaskSpec set(TaskSpec before, TaskOption<T> option) {
        List<T> values = values(option);
        if (values.size() > 1 && !option.isRepeatable()) {
            throw new BadInput("option " + option + " has " + values.size() + " values: expected one");
        }
        TaskSpec spec = before;
        for (T value : values) {
            spec = isAttached(spec, value) ? spec : spec.set(option, value);
        }
        return spec;
    }

    /** Returns whether the value names a network that the tasks have. Adding it again must not drop its aliases. */
    private static boolean isAttached(TaskSpec spec, Object value) {
        return value instanceof NetworkAttachment(String name, List<String> aliases)
                && aliases.isEmpty()
                && spec.all(TaskOption.NETWORK).stream()
                        .anyMatch(each -> each.name().equalsIgnoreCase(name));
    }

    /** Removes a value. A network or config must exist, or a typo would leave the tasks with access to it. */
    private static TaskSpec remove(TaskSpec before, TaskOption<?> option, String key) {
        if (option == TaskOption.DNS_OPTION
                && key.contains(":")
                && !before.all(TaskOption.DNS_OPTION).contains(key)) {
            return before; // As in Docker, ndots:5 does not stand for ndots:2.
        }
        TaskSpec after = before.remove(option, key);
        if (after.equals(before) && (option == TaskOption.NETWORK || option == TaskOption.CONFIG)) {
            throw new BadInput("cannot remove " + option + " " + key
                    + ": expected the name of one that the service uses " + before.all(option));
        }
        return after;
    }

    private static TaskOption<?> named(String name) {
        return TaskOption.named(name)
                .orElseThrow(() -> new BadInput("unknown task option \"" + name + "\": expected one of "
                        + TaskOption.all().stream().map(TaskOption::name).collect(Collectors.joining(", "))));
    }

    /** Returns a string representation that omits the values, which may contain passwords. */
    @Override
    public String toString() {
        return "TaskOptionChange[options=" + options.keySet() + ", withoutOptions=" + withoutOptions + "]";
    }
}
