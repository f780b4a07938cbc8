package io.dunlin.cli.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Finds where the options of {@code service create} end and the arguments of the image begin.
 *
 * <p>As in Docker, everything after the image belongs to the container. picocli would keep parsing options there, so
 * this class inserts {@code --} after the image. Options may still follow a service name that is given without
 * {@code --name}.
 */
public record ImageArguments(CommandSpec create, Consumer<String> warnings) {
    private static final String SEPARATOR = "--";

    /**
     * Returns the command line with {@code --} before the image's arguments. Other commands are returned unchanged.
     *
     * @param program the model of the root command
     * @param warnings receives a message if an argument probably does not have the effect that the user expects
     */
    public static List<String> separate(CommandSpec program, List<String> arguments, Consumer<String> warnings) {
        List<String> names =
                arguments.stream().filter(word -> !isOption(word)).limit(2).toList();
        if (!names.equals(List.of("service", "create"))) {
            return arguments;
        }
        CommandLine command = program.commandLine();
        for (String name : names) {
            command = Objects.requireNonNull(command.getSubcommands().get(name), name);
        }
        return new ImageArguments(command.getCommandSpec(), warnings).separate(arguments);
    }

    private List<String> separate(List<String> arguments) {
        int image = findImage(arguments);
        if (image < 0 || image == arguments.size() - 1) {
            return arguments;
        }
        String word = arguments.get(image + 1);
        OptionSpec own = word.startsWith(SEPARATOR) ? create.findOption(nameOf(word)) : null;
        if (word.equals(SEPARATOR)) {
            warnings.accept("warning: -- follows the image, so it is passed to the container:"
                    + " remove it unless the image's entrypoint expects it");
        } else if (own != null) {
            warnings.accept("warning: " + own.longestName() + " follows the image, so it is passed to the container:"
                    + " put options of \"service create\" before the image");
        }
        var separated = new ArrayList<>(arguments);
        separated.add(image + 1, SEPARATOR);
        return separated;
    }

    /**
     * Returns the index of the image, or -1 if there is none. Without {@code --name}, the first positional argument is
     * the service's name, so the options end at the second.
     */
    private int findImage(List<String> arguments) {
        boolean hasName = false;
        for (int i = arguments.indexOf("create") + 1; i < arguments.size(); i++) {
            String word = arguments.get(i);
            if (word.equals(SEPARATOR)) {
                return -1;
            } else if (isOption(word)) {
                hasName |= nameOf(word).equals("--name");
                i += takesNextArgument(word) ? 1 : 0;
            } else if (hasName) {
                return i;
            } else {
                hasName = true;
            }
        }
        return -1;
    }

    private boolean takesNextArgument(String word) {
        if (word.startsWith(SEPARATOR)) {
            return !word.contains("=") && takesValue(word);
        }
        // In a cluster of short options, the first one that takes a value consumes the rest of the cluster.
        for (int i = 1; i < word.length(); i++) {
            if (takesValue("-" + word.charAt(i))) {
                return i == word.length() - 1;
            }
        }
        return false;
    }

    private boolean takesValue(String name) {
        OptionSpec option = create.findOption(name);
        return option != null && option.arity().min() > 0;
    }

    private static boolean isOption(String word) {
        return word.length() > 1 && word.startsWith("-");
    }

    private static String nameOf(String option) {
        return option.split("=", 2)[0];
    }
}
