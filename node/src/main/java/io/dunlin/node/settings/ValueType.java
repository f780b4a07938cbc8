package io.dunlin.node.settings;

import io.dunlin.common.text.Excerpt;
import io.dunlin.common.text.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The values of a setting. The parser and the check throw {@link IllegalArgumentException}.
 *
 * @param label the placeholder for a value in the command's help
 * @param values describes the valid texts, in Markdown
 * @param parser converts what a user has written in a file, an option, a variable or a flag
 * @param check validates a value from any entrance, including Java, and returns its canonical form
 */
public record ValueType<T>(String label, String values, Function<String, T> parser, UnaryOperator<T> check) {
    private static final String INTEGER_LABEL = "N";
    private static final String DURATION_LABEL = "DURATION";

    static final ValueType<Boolean> BOOLEAN = text("true|false", "`true`, `false`", ValueType::parseBoolean);

    static <T> ValueType<T> text(String label, String values, Function<String, T> parser) {
        return new ValueType<>(label, values, parser, UnaryOperator.identity());
    }

    /** Returns the type of a value that has no text form. */
    static <T> ValueType<T> object() {
        return text("", "", _ -> {
            throw new UnsupportedOperationException("this setting has no text form");
        });
    }

    /** Returns a range of integers. In {@code what}, {@code #} stands for the invalid value. */
    static ValueType<Integer> range(String what, int min, int max) {
        return range(what, min, max, "");
    }

    /** Returns a range that also accepts 0 if that has a meaning, such as "choose automatically". */
    static ValueType<Integer> range(String what, int min, int max, String zero) {
        String values = min + " to " + max;
        Function<String, IllegalArgumentException> invalid = text -> new IllegalArgumentException("invalid "
                + what.replace("#", text) + ": expected " + values + (zero.isEmpty() ? "" : ", or 0 to " + zero));
        Function<String, Integer> parser = text -> {
            if (!text.matches("[+-]?\\d{1,9}")) {
                throw invalid.apply("\"" + Excerpt.of(text) + "\"");
            }
            return Integer.valueOf(text);
        };
        return new ValueType<>(INTEGER_LABEL, values, parser, value -> {
            if ((value < min || value > max) && (value != 0 || zero.isEmpty())) {
                throw invalid.apply(value.toString());
            }
            return value;
        });
    }

    static ValueType<Duration> duration(Duration max, String values) {
        return text(DURATION_LABEL, values, text -> GoDuration.parse(text, max));
    }

    /** Returns a choice of constants, which are written with hyphens and in any case. */
    static <E extends Enum<E>> ValueType<E> choice(String what, E[] constants) {
        var names = new ArrayList<String>();
        for (E constant : constants) {
            names.add(constant.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        return text(String.join("|", names), "`" + String.join("`, `", names) + "`", text -> {
            int index = names.indexOf(text.toLowerCase(Locale.ROOT));
            if (index < 0) {
                throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\" is not a valid " + what
                        + ": expected one of " + String.join(", ", names));
            }
            return constants[index];
        });
    }

    ValueType<T> checked(UnaryOperator<T> newCheck) {
        return new ValueType<>(label, values, parser, newCheck);
    }

    /** Returns whether the values are integers, which YAML does not quote. */
    public boolean isInteger() {
        return label.equals(INTEGER_LABEL);
    }

    public boolean isDuration() {
        return label.equals(DURATION_LABEL);
    }

    public static boolean parseBoolean(String text) {
        return asBoolean(text)
                .orElseThrow(
                        () -> new IllegalArgumentException("\"" + Excerpt.of(text) + "\": expected true or false"));
    }

    /** Reads the Boolean values of YAML 1.1 and 1.2, ignoring case. */
    public static Optional<Boolean> asBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> Optional.of(true);
            case "false", "no", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
