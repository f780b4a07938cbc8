package io.dunlin.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.errors.BadInput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the words of {@code service create} mean: {@code create web}, {@code create --name web nginx}, {@code create --name api -- ./api --port 8080}.
 *
 * @param image with arguments; empty: none
 * @param program with arguments; empty: none
 */
record TaskCommand(String service, List<String> image, List<String> program) {
    /**
     * Tells the words apart.
     *
     * @param given everything that was typed
     * @param words without options, and without the {@code --} that ends them
     * @param name of the service; null: the first word is
     * @throws BadInput they mean nothing
     */
    static TaskCommand of(List<String> given, List<String> words, @Nullable String name) {
        int end = given.indexOf("--");
        int behind = end < 0 ? 0 : given.size() - end - 1;
        List<String> first = words.subList(0, words.size() - behind);
        List<String> last = words.subList(words.size() - behind, words.size());
        if (name != null) {
            requireOptionsFirst(given.subList(0, end < 0 ? given.size() : end), first);
            return new TaskCommand(name, first.isEmpty() ? first : words, first.isEmpty() ? last : List.of());
        }
        if (first.size() == 1) {
            return new TaskCommand(first.getFirst(), List.of(), last);
        }
        throw new BadInput(
                first.isEmpty()
                        ? "the service has no name: give one with --name"
                        : "\"" + first.get(1)
                                + "\" is one word too many: a service that runs an image has its name after --name,"
                                + " like --name " + first.getFirst() + " " + first.get(1));
    }

    /** Docker's users write an image's own options behind it. They would be taken for ours here. */
    private static void requireOptionsFirst(List<String> given, List<String> words) {
        int image = words.isEmpty() ? -1 : given.lastIndexOf(words.getFirst());
        if (image < 0) {
            return; // there is none, or it stands in an @FILE
        }
        given.subList(image, given.size()).stream()
                .filter(word -> word.startsWith("-"))
                .findFirst()
                .ifPresent(option -> {
                    throw new BadInput("\"" + option + "\" stands behind the image " + words.getFirst()
                            + ": options of this command go before it, and those of the image after --");
                });
    }

    /**
     * Describes what is to run, as {@link io.dunlin.daemon.api.TaskChange} reads it; null: nothing is.
     *
     * @param options that were given for tasks
     * @param isMode whether one of them says how many there are to be
     * @param here the directory that the command was given in
     */
    @Nullable
    ObjectNode toJson(ObjectNode options, boolean isMode, String here) {
        if (image.isEmpty() && program.isEmpty()) {
            if (!options.isEmpty() || isMode) {
                throw new BadInput("service \"" + service + "\" runs nothing, and yet there are options for its tasks"
                        + (options.isEmpty() ? "" : " (" + String.join(", ", names(options)) + ")")
                        + ": give an image after --name " + service + ", or a program after --");
            }
            return null;
        }
        if (!image.isEmpty()) {
            options.put("image", image.getFirst());
            return TaskOptions.list(options, "arguments", image.subList(1, image.size()));
        }
        boolean isRelative =
                program.getFirst().contains("/") && !program.getFirst().startsWith("/");
        if (isRelative && !options.has("directory")) {
            options.put("directory", here);
        }
        return TaskOptions.list(options, "program", program);
    }

    private static List<String> names(ObjectNode options) {
        return options.properties().stream().map(java.util.Map.Entry::getKey).toList();
    }
}
