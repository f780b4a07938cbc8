package io.dunlin.agent.options;

import io.dunlin.daemon.errors.Suggestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the settings that look like options but have no effect, so that a JVM does not silently run with less protection
 * than its user asked for. The warnings never repeat a value, which may be a secret.
 */
public final class IgnoredSettings {
    private static final String PREFIX = "dunlin";

    /** What a user of the daemon's setting {@code metrics} would try. */
    private static final String METRICS = "DUNLIN_METRICS";

    /** An empty variable counts as unset, which for these options can remove a protection. */
    private static final List<Option> SECURITY_OPTIONS = List.of(
            Option.KEY_FILE,
            Option.TOKEN_FILE,
            Option.CONFIG,
            Option.SERVICE,
            Option.ALLOW_FROM,
            Option.KUBERNETES_DOMAIN,
            Option.OVERLAY_NAME,
            Option.LISTEN);

    private IgnoredSettings() {}

    /**
     * Returns one warning for each ignored setting.
     *
     * @param flag the options of the {@code -javaagent} flag, which must be valid
     * @param properties the names of the system properties
     */
    public static List<String> find(String flag, Map<String, String> environment, Set<String> properties) {
        return find(new OptionValues(flag, environment), Set.copyOf(Option.ALL), environment, properties);
    }

    /** Like the other method, with only the options that the mode supports. It recommends none of the others. */
    static List<String> find(
            OptionValues values, Set<Option> supported, Map<String, String> environment, Set<String> properties) {
        var warnings = new ArrayList<String>();
        for (Option option : SECURITY_OPTIONS) {
            if (supported.contains(option) && environment.containsKey(option.variable()) && !values.has(option)) {
                warnings.add(option.variable() + " is empty, so this JVM runs without " + option.key()
                        + ": give the variable a value, or unset it");
            }
        }
        for (Option option : Option.ALL) {
            if (values.has(option) && !supported.contains(option)) {
                warnings.add(values.source(option) + " has no effect in the mode kubernetes: remove it");
            }
        }
        if (supported.contains(Option.LABEL)
                && values.source(Option.LABEL).equals(Option.LABEL.variable())
                && LabelVariable.isAmbiguous(environment.getOrDefault(Option.LABEL.variable(), ""))) {
            warnings.add(Option.LABEL.variable() + " has a word after a value, which is read as another label:"
                    + " separate labels with commas, or use the option label for a value with spaces");
        }
        if (environment.containsKey(METRICS)) {
            warnings.add("the environment variable " + METRICS + " is ignored: use " + Option.STATUS_PORT.variable()
                    + ", which serves /metrics");
        }
        for (String variable : new TreeSet<>(environment.keySet())) {
            // A variable with the exact prefix is an option, has been rejected as a misspelling, or is unrelated.
            if (!variable.startsWith(Option.VARIABLE_PREFIX)) {
                meaningOf(variable)
                        .filter(supported::contains)
                        .ifPresent(option -> warnings.add(
                                "the environment variable " + variable + " is ignored: use " + option.variable()));
            }
        }
        for (String property : new TreeSet<>(properties)) {
            meaningOf(property)
                    .filter(supported::contains)
                    .ifPresent(option -> warnings.add("the system property " + property + " is ignored: add "
                            + option.key() + " to the -javaagent flag, or set " + option.variable()));
        }
        return warnings;
    }

    /** Returns the option that a name resembles in any case and with any separators, as {@code dunlin.keyFile} does. */
    private static Optional<Option> meaningOf(String name) {
        String letters = letters(name);
        if (!letters.startsWith(PREFIX) && !letters.startsWith("io" + PREFIX)) {
            return Optional.empty();
        }
        String rest = letters.replaceFirst("^(io)?" + PREFIX + "(agent)?", "");
        var known = new TreeMap<String, Option>();
        for (Option option : Option.ALL) {
            known.put(letters(option.key()), option);
        }
        return Optional.ofNullable(known.get(Suggestion.of(rest, known.keySet()).orElse(rest + "file")));
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }
}
