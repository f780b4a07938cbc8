package io.dunlin.agent.options;

import io.dunlin.common.text.Excerpt;
import io.dunlin.daemon.errors.Suggestion;
import io.dunlin.overlay.input.BadInput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The text of each option, and where it came from. An option in the flag replaces its environment variable. */
final class OptionValues {
    /** A longer word is no misspelled option. It may be a key or a token, so error messages do not repeat it. */
    private static final int MAX_QUOTED = 20;

    private final Map<Option, List<String>> values = new HashMap<>();
    private final Set<Option> fromEnvironment = new HashSet<>();

    /**
     * Splits the flag, and adds the environment variables. An empty variable counts as unset.
     *
     * @param flag the text after the jar's path: {@code KEY=VALUE} pairs, separated by commas
     * @throws BadInput if an option is unknown, has no value or is repeated, or if a variable is misspelled
     */
    OptionValues(String flag, Map<String, String> environment) {
        Option previous = null;
        for (String item : flag.split(",", -1)) {
            if (!item.isBlank()) {
                previous = add(item, previous);
            }
        }
        for (Option option : Option.ALL) {
            String text = environment.getOrDefault(option.variable(), "").strip();
            List<String> given = option.isRepeatable() || text.isEmpty() ? split(option, text) : List.of(text);
            // For a Service named dunlin-status, Kubernetes sets DUNLIN_STATUS_PORT=tcp://IP:PORT in every pod.
            boolean isServiceLink =
                    option.name().endsWith("_PORT") && (text.startsWith("tcp://") || text.startsWith("udp://"));
            if (!given.isEmpty() && !isServiceLink && !has(option)) {
                values.put(option, given);
                fromEnvironment.add(option);
            }
        }
        new TreeMap<>(environment).forEach((variable, text) -> {
            if (variable.startsWith(Option.VARIABLE_PREFIX) && !text.isBlank()) {
                rejectMisspelling(variable);
            }
        });
    }

    /**
     * Rejects a variable that resembles an option, because ignoring it could start the node without its key. Others are
     * accepted, such as the {@code DUNLIN_TASK} of a swarm's task. So is {@code DUNLIN_TOKEN} if {@code token-file} is
     * set, since a script may have written the one to the other.
     */
    private void rejectMisspelling(String variable) {
        String name = variable.substring(Option.VARIABLE_PREFIX.length());
        List<String> names = Option.ALL.stream().map(Option::name).toList();
        if (names.contains(name) || PodOptions.VARIABLES.contains(variable)) {
            return;
        }
        String ofPod = PodOptions.UNENCRYPTED_PORT.substring(Option.VARIABLE_PREFIX.length());
        if (Suggestion.of(name, List.of(ofPod)).isPresent()) {
            throw new BadInput(
                    "unknown environment variable " + variable + ": did you mean " + PodOptions.UNENCRYPTED_PORT + "?");
        }
        Optional<Option> similar = Suggestion.of(name, names)
                .map(meant -> Option.ALL.get(names.indexOf(meant)))
                .or(() -> Option.ALL.stream()
                        .filter(option -> option.name().startsWith(name + "_") && !has(option))
                        .findFirst());
        if (similar.isPresent() && !isUnrelated(name, similar.get())) {
            throw new BadInput("unknown environment variable " + variable + ": did you mean "
                    + similar.get().variable() + "?");
        }
    }

    /** Names such as {@code DUNLIN_LAB} and {@code DUNLIN_HOST} are as close to an option as a misspelling. */
    private static boolean isUnrelated(String name, Option similar) {
        return switch (similar.key()) {
            case "label" -> !name.startsWith(Option.LABEL.name());
            case "ready" -> !name.matches("[READY]+"); // RELAY is another word, but REDY is a mistake.
            case "host-port" -> !name.replace("_", "").startsWith("HOSTPORT");
            case "key-file", "token-file", "allow-from", "allow-mode", "grace-period" -> false;
            default -> similar.name().startsWith(name + "_");
        };
    }

    private static List<String> split(Option option, String text) {
        if (option == Option.LABEL) {
            return LabelVariable.split(text);
        }
        return Arrays.stream(text.split("[,\\s]+"))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private Option add(String item, @Nullable Option previous) {
        int equals = item.indexOf('=');
        String key = (equals < 0 ? item : item.substring(0, equals)).strip();
        Option option = find(key);
        if (option == null) {
            throw unknown(key, equals < 0 ? previous : null);
        }
        String value = equals >= 0 ? item.substring(equals + 1).strip() : option.isFlag() ? "true" : "";
        if (value.isEmpty()) {
            throw new BadInput("option " + key + " needs a value, as in " + key + "=" + option.example());
        }
        if (has(option) && !option.isRepeatable()) {
            throw new BadInput("option " + key + " is given twice: keep one");
        }
        values.putIfAbsent(option, new ArrayList<>());
        values.getOrDefault(option, List.of()).add(value);
        return option;
    }

    private static @Nullable Option find(String key) {
        for (Option option : Option.ALL) {
            if (option.key().equals(key)) {
                return option;
            }
        }
        return null;
    }

    /**
     * Describes an unknown option.
     *
     * @param continued the option before it, if the word may have been meant as a further value of that option
     */
    private static BadInput unknown(String key, @Nullable Option continued) {
        List<String> keys = Option.ALL.stream().map(Option::key).toList();
        String quoted = key.length() > MAX_QUOTED ? key.substring(0, 4) + "..." : key;
        Optional<String> similar = key.length() > MAX_QUOTED
                ? Optional.empty()
                : Suggestion.of(key, keys)
                        .or(() -> keys.stream()
                                .filter(each -> each.startsWith(key + "-"))
                                .findFirst());
        String advice;
        if (similar.isPresent()) {
            advice = "did you mean " + similar.get() + "?";
        } else if (continued != null && continued.isRepeatable()) {
            advice = "repeat the option for each value, as in " + continued.key() + "=A," + continued.key() + "=B";
        } else {
            advice = "expected one of " + String.join(", ", keys);
        }
        return new BadInput("unknown option \"" + quoted + "\": " + advice);
    }

    boolean has(Option option) {
        return values.containsKey(option);
    }

    /** Returns the option's name as the user wrote it. */
    String source(Option option) {
        return fromEnvironment.contains(option) ? option.variable() : "option " + option.key();
    }

    /** Returns whether an option that is true or false is given and true. */
    boolean isTrue(Option option) {
        return flag(option).orElse(false);
    }

    /** Returns whether an option that is true or false is given and false. */
    boolean isFalse(Option option) {
        return !flag(option).orElse(true);
    }

    private Optional<Boolean> flag(Option option) {
        return one(option, text -> isFirst(text, "true", "false"));
    }

    /** Returns whether the text is the first of two possible values, ignoring case. */
    static boolean isFirst(String text, String first, String second) {
        if (!text.equalsIgnoreCase(first) && !text.equalsIgnoreCase(second)) {
            throw new IllegalArgumentException(
                    "invalid value \"" + Excerpt.of(text) + "\": expected " + first + " or " + second);
        }
        return text.equalsIgnoreCase(first);
    }

    /** Parses the value of an option, as {@link #all} does. */
    <T> Optional<T> one(Option option, Function<String, T> parser) {
        List<T> all = all(option, parser);
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getFirst());
    }

    /**
     * Parses all values of an option.
     *
     * @throws BadInput if the parser throws {@link IllegalArgumentException}
     */
    <T> List<T> all(Option option, Function<String, T> parser) {
        var parsed = new ArrayList<T>();
        for (String text : values.getOrDefault(option, List.of())) {
            try {
                parsed.add(parser.apply(text));
            } catch (IllegalArgumentException e) {
                throw new BadInput(source(option) + ": " + e.getMessage(), e);
            }
        }
        return List.copyOf(parsed);
    }
}
