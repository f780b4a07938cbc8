package io.dunlin.node.settings;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One row of {@link NodeSettings}. Only that class fills in the columns, while it is initialized, so a row is immutable for
 * all others. A spelling is empty if its entrance does not offer the setting. The texts are Markdown.
 */
public final class Setting<T> {
    /** The Java class that has a setting's accessors. */
    public enum Owner {
        NODE_CONFIG,
        NODE_OPTIONS,
        RELAY_OPTIONS,
        LINK_OPTIONS,
        OVERLAY_BUILDER
    }

    private final Owner owner;
    private final String key;
    private final ValueType<T> type;

    private Supplier<@Nullable T> defaultValue = () -> null;
    private String defaultText = "none";
    private String yaml = "";
    private String option = "";
    private String flag = "";
    private String example = "";
    private String help = "";
    private String notes = "";
    private boolean isSameOnAllNodes;
    private boolean isDecidedBySwarm;
    private boolean isSecret;

    Setting(Owner owner, String key, ValueType<T> type) {
        this.owner = owner;
        this.key = key;
        this.type = type;
    }

    Setting<T> byDefault(T value) {
        return byDefault(value, value instanceof Boolean ? "`" + value + "`" : value.toString());
    }

    Setting<T> byDefault(T value, String text) {
        return lazyDefault(() -> value).whenUnset(text);
    }

    Setting<T> lazyDefault(Supplier<@Nullable T> value) {
        defaultValue = value;
        return this;
    }

    Setting<T> whenUnset(String text) {
        defaultText = text;
        return this;
    }

    Setting<T> yaml(String path, String exampleValue) {
        yaml = path;
        example = exampleValue;
        return this;
    }

    Setting<T> option(String name) {
        return option(name, example);
    }

    Setting<T> option(String name, String exampleValue) {
        option = name;
        example = exampleValue;
        return this;
    }

    Setting<T> flag(String name) {
        flag = name;
        return this;
    }

    Setting<T> help(String summary, String further) {
        help = summary;
        notes = further;
        return this;
    }

    Setting<T> sameOnAllNodes() {
        isSameOnAllNodes = true;
        return this;
    }

    Setting<T> decidedBySwarm() {
        isDecidedBySwarm = true;
        return this;
    }

    Setting<T> secret() {
        isSecret = true;
        return this;
    }

    public Owner owner() {
        return owner;
    }

    /** Returns the name of the owner's method that sets the value. */
    public String key() {
        return key;
    }

    public ValueType<T> type() {
        return type;
    }

    @Nullable
    T defaultValue() {
        return defaultValue.get();
    }

    /** Describes what applies if the setting is not given. */
    public String defaultText() {
        return defaultText;
    }

    /** Returns the path in {@code node.yaml}, such as {@code dataPath.maxFlows}. */
    public String yaml() {
        return yaml;
    }

    /** Returns the agent's option, such as {@code max-flows}, from which the variable {@code DUNLIN_MAX_FLOWS} follows. */
    public String option() {
        return option;
    }

    /** Returns the flag of {@code overlay-node run}, such as {@code --max-flows}. */
    public String flag() {
        return flag;
    }

    /** Returns a valid text for error messages to suggest. */
    public String example() {
        return example;
    }

    /** Returns a noun phrase without links, which describes the setting in the command's help and on the reference pages. */
    public String help() {
        return help;
    }

    /** Returns what the reference pages add to the {@link #help()}. */
    public String notes() {
        return notes;
    }

    public boolean isSameOnAllNodes() {
        return isSameOnAllNodes;
    }

    /** Returns whether the agent refuses the option together with a swarm's token. */
    public boolean isDecidedBySwarm() {
        return isDecidedBySwarm;
    }

    /** Returns whether the value must never be printed. */
    boolean isSecret() {
        return isSecret;
    }

    @Override
    public String toString() {
        return yaml.isEmpty() ? key : yaml;
    }
}
