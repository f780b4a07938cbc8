package io.dunlin.cli.service;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.spec.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The values of {@code --mount}, divided by how they are stored.
 *
 * @param plain the bind mounts in the short form {@code /SOURCE:/TARGET[:ro]}, whose source is created if it is missing
 * @param options the other mounts, as values of {@link TaskOption#MOUNT}
 */
public record Mounts(List<String> plain, List<String> options) {
    /**
     * Divides mounts in the short or the long syntax.
     *
     * @throws BadInput if a mount in the long syntax is invalid
     */
    public static Mounts of(List<String> given) {
        var plain = new ArrayList<String>();
        var options = new ArrayList<String>();
        for (String text : given) {
            if (text.startsWith("/")) {
                plain.add(text);
            } else {
                options.add(parse(text).toString());
            }
        }
        return new Mounts(plain, options);
    }

    /** Docker's default type is a volume. A source that is an absolute path selects a bind mount. */
    private static TaskMount parse(String text) {
        try {
            List<Map.Entry<String, String>> fields = Fields.parse(text);
            boolean isBind = fields.stream().noneMatch(field -> field.getKey().equals("type"))
                    && fields.stream()
                            .anyMatch(field -> List.of("source", "src").contains(field.getKey())
                                    && field.getValue().startsWith("/"));
            return TaskOption.MOUNT.parse(isBind ? "type=bind," + text : text);
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }
}
