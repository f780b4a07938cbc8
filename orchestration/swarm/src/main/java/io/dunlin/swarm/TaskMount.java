package io.dunlin.swarm;

import io.dunlin.common.text.Excerpt;
import io.dunlin.swarm.spec.Fields;
import io.dunlin.swarm.spec.Quantities;
import io.dunlin.swarm.spec.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file system that is mounted in a container, as in Docker's {@code --mount}.
 * <pre>{@code
 * TaskMount.volume("data", "/var/lib/db")
 * TaskMount.parse("type=tmpfs,target=/tmp,tmpfs-size=64M")
 * }</pre>
 *
 * <p>Immutable. This is a class rather than a record so that settings can be added compatibly.
 */
public final class TaskMount {
    /** Each volume driver has its own rules for names, so this only excludes what is meant as a host path. */
    private static final Pattern VOLUME_NAME = Pattern.compile("[^/.~].{1,254}");

    private static final List<String> PROPAGATIONS =
            List.of("rprivate", "private", "rshared", "shared", "rslave", "slave");
    private static final int OCTAL = 8;

    // The fields are assigned only while the constructor runs.
    private Type type = Type.VOLUME;
    private String source = "";
    private String target = "";
    private boolean isReadOnly;
    private String propagation = "";
    private boolean isNoCopy;
    private String driver = "";
    private final SortedMap<String, String> driverOptions = new TreeMap<>();
    private final SortedMap<String, String> labels = new TreeMap<>();
    private long tmpfsBytes;
    private int tmpfsMode = -1;

    /** The kind of file system. */
    public enum Type {
        /** A file or directory of the host, which must exist. */
        BIND,
        /** A volume of the node's container engine, which is created on demand. */
        VOLUME,
        /** A file system in memory, which is discarded with the container. */
        TMPFS;

        /** Returns the name used in {@code type=}, such as {@code volume}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private TaskMount(List<Map.Entry<String, String>> fields) {
        fields.forEach(field -> set(field.getKey(), Values.line(field.getValue())));
        for (Map.Entry<String, String> field : fields) {
            String prefix = field.getKey().split("-", 2)[0];
            require(
                    prefix.equals(field.getKey()) || prefix.equals(type.text()),
                    field.getKey() + " does not apply to type=" + type.text());
        }
        require(
                target.startsWith("/") && target.length() > 1,
                "target \"" + Excerpt.of(target) + "\": expected an absolute path below /");
        boolean isTemplate = source.contains("{{");
        switch (type) {
            case BIND ->
                require(
                        source.startsWith("/"),
                        "source \"" + Excerpt.of(source) + "\": a bind mount needs an absolute path on the host");
            case VOLUME ->
                require(
                        source.isEmpty()
                                || isTemplate
                                || VOLUME_NAME.matcher(source).matches(),
                        "source \"" + Excerpt.of(source)
                                + "\": expected a volume name of at least two characters, or type=bind for a host directory");
            case TMPFS -> require(source.isEmpty(), "a tmpfs has no source: remove it");
        }
    }

    /** Returns a mount of a named volume. An empty name selects an anonymous volume, which is removed with the task. */
    public static TaskMount volume(String name, String target) {
        return of(Type.VOLUME, name, target);
    }

    /** Returns a mount of a file or directory of the host. */
    public static TaskMount bind(String source, String target) {
        return of(Type.BIND, source, target);
    }

    /** Returns a tmpfs mount. */
    public static TaskMount tmpfs(String target) {
        return of(Type.TMPFS, "", target);
    }

    private static TaskMount of(Type type, String source, String target) {
        return new TaskMount(
                List.of(Map.entry("type", type.text()), Map.entry("source", source), Map.entry("target", target)));
    }

    /**
     * Parses Docker's {@code --mount} syntax, or the short form {@code SOURCE:TARGET[:ro]}, whose source is a host path
     * or a volume name.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static TaskMount parse(String text) {
        if (text.matches("(?s)[\\s\"]*[A-Za-z-]+\\s*[=,].*")) {
            return new TaskMount(Fields.parse(text));
        }
        // The errors below quote the text, and a volume option can be a password.
        require(
                !text.toLowerCase(Locale.ROOT).contains("volume-opt"),
                "volume-opt needs the long form: type=volume,source=NAME,target=PATH,volume-opt=KEY=VALUE");
        require(
                text.matches("[^:]+:[^:]+(:r[ow])?"),
                "\"" + Excerpt.of(text) + "\": expected type=volume,source=NAME,target=PATH or SOURCE:TARGET[:ro]");
        String[] parts = text.split(":", -1);
        require(
                parts[0].indexOf('/') <= 0 || parts[0].contains("{{"),
                "source \"" + Excerpt.of(parts[0])
                        + "\": expected an absolute host path, or a volume name without a slash");
        TaskMount mount = of(parts[0].startsWith("/") ? Type.BIND : Type.VOLUME, parts[0], parts[1]);
        return text.endsWith(":ro") ? mount.readOnly() : mount;
    }

    private void set(String key, String value) {
        switch (key) {
            case "type" ->
                type = Arrays.stream(Type.values())
                        .filter(each -> each.text().equalsIgnoreCase(value.strip()))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "unknown type \"" + Excerpt.of(value) + "\": expected volume, bind or tmpfs"));
            case "source", "src" -> source = value;
            case "target", "destination", "dst" ->
                target = value.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
            case "readonly", "ro" -> isReadOnly = Values.flag(value);
            case "consistency" -> {} // Docker accepts this field and ignores it on Linux.
            case "bind-propagation" -> {
                propagation = value.toLowerCase(Locale.ROOT);
                require(
                        PROPAGATIONS.contains(propagation),
                        "unknown bind-propagation \"" + Excerpt.of(value) + "\": expected one of "
                                + String.join(", ", PROPAGATIONS));
            }
            case "volume-nocopy" -> isNoCopy = Values.flag(value);
            case "volume-driver" -> driver = Values.word(value);
            case "volume-opt" -> put(driverOptions, value);
            case "volume-label" -> put(labels, value);
            case "tmpfs-size" -> tmpfsBytes = Quantities.bytes(value);
            case "tmpfs-mode" -> {
                require(
                        value.matches("0?[0-7]{1,4}"),
                        "tmpfs-mode \"" + Excerpt.of(value) + "\": expected an octal mode such as 1777");
                tmpfsMode = Integer.parseInt(value, OCTAL);
            }
            default ->
                throw new IllegalArgumentException(
                        (driverOptions.isEmpty()
                                        ? "unknown field \"" + Excerpt.of(key) + "\""
                                        : "unknown field after a volume-opt, which needs double quotes if it contains a comma")
                                + ": expected type, source, target, readonly, bind-propagation, volume-driver, volume-opt, volume-label, volume-nocopy, tmpfs-size or tmpfs-mode");
        }
    }

    private static void put(Map<String, String> map, String text) {
        Map.Entry<String, String> pair = Values.pair(text);
        map.put(pair.getKey(), pair.getValue());
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Returns a read-only copy of this mount. */
    public TaskMount readOnly() {
        return parse(this + ",readonly");
    }

    public Type type() {
        return type;
    }

    /** Returns the host path or the volume name; empty for a tmpfs and for an anonymous volume. */
    public String source() {
        return source;
    }

    /** Returns the absolute path in the container. */
    public String target() {
        return target;
    }

    public boolean isReadOnly() {
        return isReadOnly;
    }

    /** Returns the propagation of a bind mount, such as {@code rslave}, or empty for the engine's default. */
    public Optional<String> propagation() {
        return Optional.of(propagation).filter(text -> !text.isEmpty());
    }

    /** Returns whether a new volume stays empty, instead of receiving the image's files at the target. */
    public boolean isNoCopy() {
        return isNoCopy;
    }

    /** Returns the volume driver, or empty for the engine's default. */
    public Optional<String> driver() {
        return Optional.of(driver).filter(text -> !text.isEmpty());
    }

    /** Returns the volume driver's options, which may contain passwords. */
    public Map<String, String> driverOptions() {
        return Collections.unmodifiableSortedMap(driverOptions);
    }

    /** Returns the labels of a new volume. */
    public Map<String, String> labels() {
        return Collections.unmodifiableSortedMap(labels);
    }

    /** Returns the size of a tmpfs in bytes, or 0 for the kernel's default. */
    public long tmpfsBytes() {
        return tmpfsBytes;
    }

    /** Returns the permission bits of a tmpfs, or empty for the engine's default. */
    public OptionalInt tmpfsMode() {
        return tmpfsMode < 0 ? OptionalInt.empty() : OptionalInt.of(tmpfsMode);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TaskMount mount && mount.toString().equals(toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    /** Returns the text that {@link #parse} reads. It includes the {@link #driverOptions()}. */
    @Override
    public String toString() {
        var fields = new ArrayList<>(List.of(
                "type=" + type.text(),
                "source=" + source,
                "target=" + target,
                "bind-propagation=" + propagation,
                "volume-driver=" + driver));
        fields.removeIf(field -> field.indexOf('=') == field.length() - 1);
        driverOptions.forEach((key, value) -> fields.add("volume-opt=" + key + "=" + value));
        labels.forEach((key, value) -> fields.add("volume-label=" + key + "=" + value));
        tmpfsMode().ifPresent(mode -> fields.add("tmpfs-mode=" + Integer.toOctalString(mode)));
        if (tmpfsBytes > 0) {
            fields.add("tmpfs-size=" + tmpfsBytes);
        }
        if (isNoCopy) {
            fields.add("volume-nocopy");
        }
        if (isReadOnly) {
            fields.add("readonly");
        }
        return Fields.join(fields);
    }
}
