package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.ImageReferences;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link TaskChange} that specifies the workload: either a host program or a container image.
 *
 * @param program a host program followed by its arguments
 * @param arguments the new arguments of the program or image; an empty list removes them, and null keeps them
 * @param force whether to replace the tasks, and pull the image again, even if nothing else changes
 * @param noResolveImage whether to store the image as it is given, instead of resolving its tag to a digest
 */
public record TaskWorkload(
        @Confidential @JsonSetter(nulls = Nulls.SET) @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        List<String> program,

        @Nullable String image,

        @Confidential @JsonSetter(nulls = Nulls.SET) @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        List<String> arguments,

        boolean force,
        boolean noResolveImage) {
    public static final TaskWorkload NONE = new TaskWorkload(null, null, null, false, false);

    /**
     * Returns a copy whose image is pinned to the digest that its tag has now. If an update finds no digest, it is
     * forced, because only a pull can then tell whether the tag has moved.
     */
    TaskWorkload resolved(Function<String, Optional<String>> digests, boolean isUpdate) {
        if (image == null || image.isBlank() || noResolveImage || ImageReferences.isPinned(image)) {
            return this;
        }
        String tagged = ImageReferences.withTag(image);
        return digests.apply(tagged)
                .map(digest -> new TaskWorkload(program, tagged + "@" + digest, arguments, force, false))
                .orElse(new TaskWorkload(program, image, arguments, force || isUpdate, false));
    }

    TaskSpec create() {
        if (programWords().isEmpty() == (image == null)) {
            throw new BadInput(
                    "a service runs either an image or a program: specify \"image\":\"nginx\" or \"program\":[\"/usr/bin/api\",\"--port\",\"80\"]");
        }
        return image == null ? TaskSpec.program(programWords().toArray(String[]::new)) : TaskSpec.image(image);
    }

    TaskSpec applyTo(TaskSpec before) {
        boolean isImage = before.kind().equals(TaskSpec.IMAGE);
        if (isImage && !programWords().isEmpty()) {
            throw new BadInput(
                    "the service runs an image and cannot be changed to run a program: create another service");
        }
        if (!isImage && image != null) {
            throw new BadInput(
                    "the service runs a program and cannot be changed to run an image: create another service");
        }
        if (!isImage && program != null && program.isEmpty()) {
            throw new BadInput("the program is empty: specify the program that the tasks should run");
        }
        var command = new ArrayList<>(programWords().isEmpty() ? before.command() : programWords());
        if (image != null && (force || !ImageReferences.areSame(image, command.getFirst()))) {
            command.set(0, image);
        }
        if (arguments != null) {
            command.subList(1, command.size()).clear();
            command.addAll(arguments);
        }
        TaskSpec spec = before.command(command);
        return force ? spec.again() : spec;
    }

    private List<String> programWords() {
        return program == null ? List.of() : program;
    }
}
