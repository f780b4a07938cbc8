package io.dunlin.swarm.tasks;

import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.Fields;
import io.dunlin.swarm.spec.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Expands the placeholders in a task's variables, host name and mounts. The syntax is the part of Go's text/template
 * that Docker documents for services: a field, {@code index .Service.Labels "KEY"}, or a quoted string. Errors never
 * quote a template, because it may be part of a password.
 */
public final class Templates {
    /** The maximum length of an expanded value, which is the kernel's limit for one environment variable. */
    private static final int MAX_LENGTH = 131_071;

    private static final String LABELS = ".Service.Labels";
    private static final String QUOTED = "\"[^\"\\\\]*+\"|`[^`]*+`";
    private static final Pattern ACTION = Pattern.compile("\\{\\{(?<trimBefore>-\\s)?\\s*+(?:(?<field>\\.[\\w.]++)"
            + "|index\\s++\\.Service\\.Labels\\s++(?<key>" + QUOTED + ")|(?<text>" + QUOTED + "))"
            + "(?:(?<trimAfter>\\s++-)|\\s*+)}}");

    private static final Set<String> MOUNT_FIELDS = Set.of("source", "volume-opt", "volume-label");

    private final Map<String, String> fields;
    private final Function<String, Optional<String>> labels;

    record Service(String id, String name, Map<String, String> labels) {}

    record Node(String id, String hostname, String os, String architecture) {}

    /** The task that is expanded. Its slot is 0 in a global service. */
    record Task(String id, String name, int slot) {}

    Templates(Service service, Node node, Task task) {
        this(service, node, task, key -> Optional.ofNullable(service.labels().get(key)));
    }

    private Templates(Service service, Node node, Task task, Function<String, Optional<String>> labels) {
        this.labels = labels;
        this.fields = new TreeMap<>(Map.of(
                ".Service.ID",
                service.id(),
                ".Service.Name",
                service.name(),
                LABELS,
                format(service.labels()),
                ".Node.ID",
                node.id(),
                ".Node.Hostname",
                node.hostname(),
                ".Node.Platform.OS",
                node.os(),
                ".Node.Platform.Architecture",
                node.architecture(),
                ".Task.ID",
                task.id(),
                ".Task.Name",
                task.name(),
                ".Task.Slot",
                task.slot() == 0 ? node.id() : Integer.toString(task.slot())));
    }

    /** Formats a map as Go prints it. */
    private static String format(Map<String, String> map) {
        return new TreeMap<>(map)
                .entrySet().stream()
                        .map(each -> each.getKey() + ":" + each.getValue())
                        .collect(Collectors.joining(" ", "map[", "]"));
    }

    /**
     * Validates the templates of a specification by expanding them with sample values. Does nothing unless
     * {@link TaskOption#TEMPLATES} is set.
     *
     * @throws IllegalArgumentException if a template is invalid
     */
    public static void check(TaskSpec spec) {
        var _ = new Templates(
                        new Service("id", "service", Map.of()),
                        new Node("id", "host", "linux", "amd64"),
                        new Task("id", "service.1.id", 1),
                        _ -> Optional.of("label"))
                .expand(spec);
    }

    /**
     * Returns the specification with its templates expanded, or unchanged unless {@link TaskOption#TEMPLATES} is set.
     *
     * @throws IllegalArgumentException if a template or its result is invalid
     */
    TaskSpec expand(TaskSpec spec) {
        if (!spec.isSet(TaskOption.TEMPLATES)) {
            return spec;
        }
        TaskSpec result = spec;
        for (String variable : spec.environment()) {
            String[] pair = variable.split("=", 2);
            result = result.environment(pair[0], expand(pair[1], "variable " + pair[0]));
        }
        for (String hostname : spec.all(TaskOption.HOSTNAME)) {
            result = result.set(TaskOption.HOSTNAME, expandHostname(hostname));
        }
        for (TaskMount mount : spec.all(TaskOption.MOUNT)) {
            result = result.set(TaskOption.MOUNT, expand(mount));
        }
        for (String mount : spec.mounts()) {
            String[] parts = mount.split(":", -1);
            String source = expand(parts[0], "the mount at " + parts[1]);
            result = result.noMount(parts[1]).mount(source + mount.substring(parts[0].length()));
        }
        return result;
    }

    /**
     * Returns the host name that {@link #expand} would set.
     *
     * @throws IllegalArgumentException if its template or the result is invalid
     */
    Optional<String> hostname(TaskSpec spec) {
        return spec.get(TaskOption.HOSTNAME)
                .map(hostname -> spec.isSet(TaskOption.TEMPLATES) ? expandHostname(hostname) : hostname);
    }

    private String expandHostname(String template) {
        String hostname = expand(template, "the host name");
        try {
            return Values.hostName(hostname);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the host name expands to " + e.getMessage(), e);
        }
    }

    private TaskMount expand(TaskMount mount) {
        String place = "the mount at " + mount.target();
        List<String> expanded = Fields.parse(mount.toString()).stream()
                .map(field -> field.getKey() + "="
                        + (MOUNT_FIELDS.contains(field.getKey()) ? expand(field.getValue(), place) : field.getValue()))
                .toList();
        TaskMount result = TaskOption.MOUNT.parse(Fields.join(expanded));
        if (result.source().isEmpty() && !mount.source().isEmpty()) {
            // An empty name would select an anonymous volume, whose data is deleted with the task.
            throw new IllegalArgumentException(
                    "the source of " + place + " expands to an empty name: set the label that it refers to");
        }
        return result;
    }

    private String expand(String template, String place) {
        var result = new StringBuilder();
        Matcher action = ACTION.matcher(template);
        int position = 0;
        for (int open = template.indexOf("{{"); open >= 0; open = template.indexOf("{{", position)) {
            if (!action.region(open, template.length()).lookingAt()) {
                throw invalid(place, open);
            }
            String before = template.substring(position, open);
            result.append(action.group("trimBefore") == null ? before : before.stripTrailing());
            result.append(evaluate(action, place));
            if (result.length() > MAX_LENGTH) {
                throw new IllegalArgumentException(place + " expands to more than " + MAX_LENGTH + " characters");
            }
            position = action.end();
            boolean trims = action.group("trimAfter") != null;
            while (trims && position < template.length() && Character.isWhitespace(template.charAt(position))) {
                position++;
            }
        }
        return result.append(template, position, template.length()).toString();
    }

    private String evaluate(Matcher action, String place) {
        String field = action.group("field");
        if (field == null) {
            String key = action.group("key");
            return key == null
                    ? unquote(action.group("text"))
                    : labels.apply(unquote(key)).orElse("");
        }
        if (field.startsWith(LABELS + ".")) {
            String key = field.substring(LABELS.length() + 1);
            return labels.apply(key)
                    .orElseThrow(() -> new IllegalArgumentException(
                            place + " refers to the label " + key + ": add that label to the service"));
        }
        return Optional.ofNullable(fields.get(field)).orElseThrow(() -> invalid(place, action.start()));
    }

    private static String unquote(String quoted) {
        return quoted.substring(1, quoted.length() - 1);
    }

    private IllegalArgumentException invalid(String place, int offset) {
        return new IllegalArgumentException("invalid placeholder in " + place + ", at character " + (offset + 1)
                + ": expected one of " + String.join(", ", fields.keySet()) + ", or index " + LABELS
                + " \"KEY\", in double braces; to keep the text as it is, use --templates=false");
    }
}
