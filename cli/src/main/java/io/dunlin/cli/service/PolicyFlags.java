package io.dunlin.cli.service;

import io.dunlin.daemon.api.spec.TaskRollout;
import io.dunlin.overlay.input.BadInput;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** A picocli mixin with the {@code --update-*} flags, or with the same flags as {@code --rollback-*}. */
public final class PolicyFlags {
    private static final String UPDATE = "update";

    private final String purpose;
    private final String actions;
    private final Map<String, OptionSpec> flags = new LinkedHashMap<>();

    private PolicyFlags(String purpose, String actions) {
        this.purpose = purpose;
        this.actions = actions;
    }

    public static PolicyFlags forUpdates() {
        return new PolicyFlags(UPDATE, "pause|continue|rollback");
    }

    public static PolicyFlags forRollbacks() {
        return new PolicyFlags("rollback", "pause|continue");
    }

    /** Adds the flags to this mixin's model. picocli calls this method before it merges the mixin into the command. */
    @Spec
    void declare(CommandSpec mixin) {
        add("parallelism", Integer.class, "COUNT", "how many tasks each %s replaces at a time; 0 means all.", "1");
        add("delay", String.class, "TIME", "how long a new task must run before the %s continues.", "0s");
        add(
                "order",
                String.class,
                "stop-first|start-first",
                "whether the %s stops a task before or after its replacement starts.",
                "stop-first");
        add("monitor", String.class, "TIME", "how long the %s watches each new task for a failure.", "5s");
        add("max-failure-ratio", String.class, "RATIO", "the fraction of new tasks that may fail in each %s.", "0");
        add("failure-action", String.class, actions, "what the %s does when too many new tasks fail.", "pause");
        flags.values().forEach(mixin::addOption);
    }

    private void add(String name, Class<?> type, String label, String description, String initial) {
        String fallback = purpose.equals(UPDATE) ? initial : "as for updates";
        flags.put(
                name,
                OptionSpec.builder("--" + purpose + "-" + name)
                        .type(type)
                        .arity("1")
                        .paramLabel(label)
                        .description("Set " + description.replace("%s", purpose) + " Default: " + fallback + ".")
                        .build());
    }

    /**
     * Returns the change that the flags describe.
     *
     * @throws BadInput if the order or the failure action is unknown
     */
    public TaskRollout change() {
        return new TaskRollout(
                flag("parallelism").getValue(),
                flag("delay").getValue(),
                choice("order"),
                choice("failure-action"),
                flag("monitor").getValue(),
                flag("max-failure-ratio").getValue());
    }

    private OptionSpec flag(String name) {
        return Objects.requireNonNull(flags.get(name), name);
    }

    private @Nullable String choice(String name) {
        OptionSpec flag = flag(name);
        String value = flag.getValue();
        List<String> allowed = List.of(flag.paramLabel().split("\\|", -1));
        if (value != null && !allowed.contains(value.toLowerCase(Locale.ROOT))) {
            throw new BadInput(
                    "invalid " + flag.longestName() + " " + value + ": expected " + String.join(" or ", allowed));
        }
        return value;
    }
}
