package io.dunlin.node.settings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The values that have been given for {@linkplain NodeSettings a node's settings}. Immutable, and each value has passed its
 * check. Two instances are equal if their settings have the same values, whether given or by default.
 */
public final class Settings {
    public static final Settings NONE = new Settings(Map.of());

    private final Map<Setting<?>, Object> given;

    private Settings(Map<Setting<?>, Object> given) {
        this.given = given;
    }

    /** Returns whether a value has been given, even if it is the default. */
    public boolean has(Setting<?> setting) {
        return given.containsKey(setting);
    }

    /** Returns the value of a setting that has been given or has a default. */
    public <T> T get(Setting<T> setting) {
        return Objects.requireNonNull(getOrNull(setting), setting.key());
    }

    /** Returns the given value or the default, or null if there is neither. */
    @SuppressWarnings("unchecked") // Only with(Setting, T) adds values.
    public <T> @Nullable T getOrNull(Setting<T> setting) {
        Object value = given.get(setting);
        return value == null ? setting.defaultValue() : (T) value;
    }

    /**
     * Returns a copy with a value.
     *
     * @throws IllegalArgumentException if the value fails the setting's check
     */
    public <T> Settings with(Setting<T> setting, T value) {
        Objects.requireNonNull(value, setting.key());
        var next = new LinkedHashMap<>(given);
        try {
            next.put(setting, setting.type().check().apply(value));
        } catch (IllegalArgumentException e) {
            if (setting.owner() != Setting.Owner.NODE_CONFIG || !has(NodeSettings.NAME)) {
                throw e;
            }
            throw new IllegalArgumentException("node \"" + get(NodeSettings.NAME) + "\": " + e.getMessage(), e);
        }
        return new Settings(next);
    }

    /** Returns a copy in which the values that the other settings have been given replace these. */
    public Settings with(Settings overrides) {
        var next = new LinkedHashMap<>(given);
        next.putAll(overrides.given);
        return new Settings(next);
    }

    /**
     * Returns a copy with the value that a user has written.
     *
     * @throws IllegalArgumentException if the text or the value is invalid
     */
    public <T> Settings parse(Setting<T> setting, String text) {
        return with(setting, setting.type().parser().apply(text));
    }

    public Settings without(Setting<?> setting) {
        var next = new LinkedHashMap<>(given);
        next.remove(setting);
        return new Settings(next);
    }

    /** Returns a copy that has only the values of these owners. */
    public Settings only(Setting.Owner... owners) {
        var next = new LinkedHashMap<>(given);
        next.keySet().removeIf(setting -> !List.of(owners).contains(setting.owner()));
        return new Settings(next);
    }

    /** Returns a copy that has exactly the other's values for the settings of one owner. */
    public Settings replace(Setting.Owner owner, Settings other) {
        var next = new LinkedHashMap<>(given);
        next.keySet().removeIf(setting -> setting.owner() == owner);
        return new Settings(next).with(other.only(owner));
    }

    private Map<Setting<?>, Object> changed() {
        var changed = new LinkedHashMap<>(given);
        changed.entrySet().removeIf(each -> each.getValue().equals(each.getKey().defaultValue()));
        return changed;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Settings that && changed().equals(that.changed());
    }

    @Override
    public int hashCode() {
        return changed().hashCode();
    }

    /** Lists the values that differ from their defaults, and hides the secret ones. */
    @Override
    public String toString() {
        var text = new StringJoiner(", ", "[", "]");
        changed().forEach((setting, value) -> text.add(setting + "=" + (setting.isSecret() ? "(hidden)" : value)));
        return text.toString();
    }
}
