package io.dunlin.cli.service;

import io.dunlin.daemon.api.spec.TaskOptionChange;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.TaskOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/**
 * A picocli mixin with a flag for each {@link TaskOption}, named as in Docker.
 *
 * <p>{@code service create} has {@code --NAME} for every option. {@code service update} has the same flag for a single
 * option, where an empty value removes the option, and {@code --NAME-add} and {@code --NAME-rm} for a repeatable one.
 */
public final class TaskFlags {
    /** The repeatable options whose flag has no suffix in {@code docker service update}. */
    private static final Set<TaskOption<?>> WITHOUT_SUFFIX =
            Set.of(TaskOption.CAP_ADD, TaskOption.CAP_DROP, TaskOption.LOG_OPT);

    /** The options that cancel each other, and therefore need no flag for removal. */
    private static final Set<TaskOption<?>> WITHOUT_REMOVAL = Set.of(TaskOption.CAP_ADD, TaskOption.CAP_DROP);

    /** What a removal flag takes, where that is not the option's own placeholder or the part before "=" or ":". */
    private static final Map<TaskOption<?>, String> KEYS = Map.of(TaskOption.MOUNT, "TARGET");

    private record Flag(TaskOption<?> option, OptionSpec spec) {
        List<String> values() {
            Object value = spec.getValue();
            return switch (value) {
                case null -> List.of();
                case List<?> list -> list.stream().map(Object::toString).toList();
                default -> List.of(value.toString());
            };
        }
    }

    private final boolean isUpdate;
    private final List<Flag> setters = new ArrayList<>();
    private final List<Flag> removers = new ArrayList<>();

    private TaskFlags(boolean isUpdate) {
        this.isUpdate = isUpdate;
    }

    public static TaskFlags forCreate() {
        return new TaskFlags(false);
    }

    public static TaskFlags forUpdate() {
        return new TaskFlags(true);
    }

    /** Adds the flags to this mixin's model. picocli calls this method before it merges the mixin into the command. */
    @Spec
    void declare(CommandSpec mixin) {
        for (TaskOption<?> option : TaskOption.all()) {
            boolean isChanged = isUpdate && option.isRepeatable();
            String name = "--" + option.name();
            String setter = isChanged && !WITHOUT_SUFFIX.contains(option) ? name + "-add" : name;
            setters.add(add(mixin, option, setter, option.syntax(), option.description()));
            if (isChanged && !WITHOUT_REMOVAL.contains(option)) {
                String key = KEYS.getOrDefault(option, option.syntax().split("[=:]", 2)[0]);
                removers.add(add(mixin, option, name + "-rm", key, "Remove a value that " + name + " has set"));
            }
        }
    }

    private static Flag add(CommandSpec mixin, TaskOption<?> option, String name, String label, String description) {
        String[] names = option.equals(TaskOption.TTY) ? new String[] {"-t", name} : new String[] {name};
        OptionSpec.Builder flag =
                OptionSpec.builder(names).description(description + (option.isRepeatable() ? ". Repeatable." : "."));
        if (option.isRepeatable()) {
            flag.type(List.class).auxiliaryTypes(String.class).arity("1").paramLabel(label);
        } else if (label.isEmpty()) {
            flag.type(Boolean.class);
        } else {
            flag.type(String.class).arity("1").paramLabel(label);
        }
        OptionSpec spec = flag.build();
        mixin.addOption(spec);
        return new Flag(option, spec);
    }

    /** Returns the values that the command line sets for an option, as they were typed. */
    public List<String> values(TaskOption<?> option) {
        return values(setters, option);
    }

    /** Returns the keys that the command line removes from an option. */
    public List<String> removals(TaskOption<?> option) {
        return values(removers, option);
    }

    private static List<String> values(List<Flag> flags, TaskOption<?> option) {
        return flags.stream()
                .filter(flag -> flag.option().equals(option))
                .flatMap(flag -> flag.values().stream())
                .toList();
    }

    /**
     * Returns the change that the flags describe.
     *
     * @param overrides the values to set instead of the typed ones, for options that the command handles in part
     * @throws BadInput if a value is invalid
     */
    public TaskOptionChange change(Map<TaskOption<?>, List<String>> overrides) {
        var set = new TreeMap<String, List<String>>();
        var removed = new TreeMap<String, List<String>>();
        for (TaskOption<?> option : TaskOption.all()) {
            List<String> values = overrides.getOrDefault(option, values(option));
            if (isUpdate && !option.isRepeatable() && values.equals(List.of(""))) {
                removed.put(option.name(), List.of());
            } else if (!values.isEmpty()) {
                values.forEach(value -> BadInput.validated(() -> option.parse(value)));
                set.put(option.name(), values);
            }
            // The request removes mounts by its own field, which covers plain bind mounts too.
            if (!option.equals(TaskOption.MOUNT) && !removals(option).isEmpty()) {
                removed.put(option.name(), removals(option));
            }
        }
        return new TaskOptionChange(set, removed);
    }
}
