package io.dunlin.cli;

import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.api.spec.TaskWorkload;
import io.dunlin.daemon.errors.BadInput;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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

    /** Returns the image or program to run, which is {@link TaskWorkload#NONE} if there is neither. */
    TaskWorkload workload() {
        if (image.isEmpty()) {
            return new TaskWorkload(program.isEmpty() ? null : program, null, null, false);
        }
        return new TaskWorkload(
                null, image.getFirst(), image.size() == 1 ? null : image.subList(1, image.size()), false);
    }

    /** Returns the current directory if the program's path is relative to it, and null otherwise. */
    @Nullable
    String defaultDirectory() {
        boolean isRelative = !program.isEmpty()
                && program.getFirst().contains("/")
                && !program.getFirst().startsWith("/");
        return isRelative ? Path.of("").toAbsolutePath().toString() : null;
    }

    /**
     * Returns the tasks to request, or null if the service runs nothing.
     *
     * @param hasTaskMode whether {@code --mode} is {@code replicated} or {@code global}
     * @throws BadInput if task options are given although there is nothing to run
     */
    @Nullable
    TaskChange checked(TaskChange tasks, boolean hasTaskMode) {
        if (!tasks.workload().equals(TaskWorkload.NONE)) {
            return tasks;
        }
        if (tasks.equals(TaskChange.NONE) && !hasTaskMode) {
            return null;
        }
        List<String> given = RequestCodec.encodeFields(tasks)
                .propertyStream()
                .map(Map.Entry::getKey)
                .toList();
        throw new BadInput("service \"" + service + "\" runs nothing, and yet there are options for its tasks"
                + (given.isEmpty() ? "" : " (" + String.join(", ", given) + ")") + ": give an image after --name "
                + service + ", or a program after --");
    }
}
