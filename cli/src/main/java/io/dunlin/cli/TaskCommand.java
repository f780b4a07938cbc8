package io.dunlin.cli;

import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.api.spec.TaskWorkload;
import io.dunlin.overlay.input.BadInput;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed positional arguments of {@code service create}, which has three forms: {@code create web}, {@code create
 * --name web nginx} and {@code create --name api -- ./api --port 8080}.
 *
 * @param image the image and its arguments, or empty if there is no image
 * @param program the host program and its arguments, or empty if there is no program
 */
record TaskCommand(String service, List<String> image, List<String> program) {
    /**
     * Parses the positional arguments.
     *
     * @param arguments the complete command line, as {@link io.dunlin.cli.service.ImageArguments} has separated it
     * @param words the positional arguments, without the {@code --} separator
     * @param name the value of {@code --name}, or null if the first argument is the service name
     * @throws BadInput if the arguments match none of the forms
     */
    static TaskCommand of(List<String> arguments, List<String> words, @Nullable String name) {
        int end = arguments.indexOf("--");
        int trailingCount = end < 0 ? 0 : arguments.size() - end - 1;
        List<String> first = words.subList(0, words.size() - trailingCount);
        List<String> last = words.subList(words.size() - trailingCount, words.size());
        if (name != null) {
            return new TaskCommand(name, first.isEmpty() ? first : words, first.isEmpty() ? last : List.of());
        }
        if (first.size() == 1) {
            return new TaskCommand(first.getFirst(), List.of(), last);
        }
        throw new BadInput(
                first.isEmpty()
                        ? "missing service name: set it with --name"
                        : "unexpected argument \"" + first.get(1)
                                + "\": to run an image, set the service name with --name, as in --name "
                                + first.getFirst() + " " + first.get(1));
    }

    /** Returns the image or program to run, which is {@link TaskWorkload#NONE} if there is neither. */
    TaskWorkload workload(boolean noResolveImage) {
        if (image.isEmpty()) {
            return new TaskWorkload(program.isEmpty() ? null : program, null, null, false, false);
        }
        return new TaskWorkload(
                null,
                image.getFirst(),
                image.size() == 1 ? null : image.subList(1, image.size()),
                false,
                noResolveImage);
    }

    /**
     * Returns the default working directory for tasks. This is the current directory if the program is given as a
     * relative path, such as {@code ./api}, and null otherwise.
     */
    @Nullable
    String defaultDirectory() {
        boolean isRelative = !program.isEmpty()
                && program.getFirst().contains("/")
                && !program.getFirst().startsWith("/");
        return isRelative ? Path.of("").toAbsolutePath().toString() : null;
    }

    /**
     * Returns the task settings to send to the node, or null if the service has no tasks.
     *
     * @param hasTaskMode whether {@code --mode} is a mode of tasks, such as {@code global}
     * @throws BadInput if task options are given without an image or a program
     */
    @Nullable
    TaskChange checked(TaskChange tasks, boolean hasTaskMode) {
        if (!tasks.workload().equals(TaskWorkload.NONE)) {
            return tasks;
        }
        if (tasks.equals(TaskChange.NONE) && !hasTaskMode) {
            return null;
        }
        List<String> arguments = RequestCodec.encodeFields(tasks)
                .propertyStream()
                .map(Map.Entry::getKey)
                .sorted(TaskChange.FIELD_ORDER)
                .flatMap(field ->
                        field.equals("options") ? tasks.optionChange().options().keySet().stream() : Stream.of(field))
                .toList();
        throw new BadInput("service \"" + service + "\" has no image or program, but task options are set"
                + (arguments.isEmpty() ? "" : " (" + String.join(", ", arguments) + ")")
                + ": specify an image after --name "
                + service + ", or a program after --");
    }
}
