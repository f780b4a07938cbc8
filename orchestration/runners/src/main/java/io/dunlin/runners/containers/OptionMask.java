package io.dunlin.runners.containers;

import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Hides the values of a task's volume and log options, which may be passwords, in an engine's error message. */
final class OptionMask {
    private static final String MASK = "***";

    /** A shorter value is hidden only where it is a whole word, because it also occurs by chance. */
    private static final int DISTINCTIVE_LENGTH = 6;

    private OptionMask() {}

    static String apply(TaskSpec spec, String message) {
        List<String> longestFirst = Stream.concat(
                        spec.all(TaskOption.MOUNT).stream().flatMap(mount -> mount.driverOptions().values().stream()),
                        spec.all(TaskOption.LOG_OPT).stream().map(Map.Entry::getValue))
                .flatMap(value -> Stream.concat(Stream.of(value), Stream.of(value.split(",", -1))))
                .flatMap(part -> Stream.of(part, part.substring(part.indexOf('=') + 1)))
                .filter(part -> !part.isBlank())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String masked = message;
        for (String part : longestFirst) {
            masked = part.length() >= DISTINCTIVE_LENGTH
                    ? masked.replace(part, MASK)
                    : masked.replaceAll("(?<!\\w)" + Pattern.quote(part) + "(?!\\w)", MASK);
        }
        return masked;
    }
}
