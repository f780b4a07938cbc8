package io.dunlin.cli;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --format} option, for commands whose Docker counterpart has it. */
final class FormatOption {
    enum Format {
        JSON,
        TABLE;

        /** Returns the value as it is typed on the command line. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--format",
            paramLabel = "json|table",
            description =
                    "Set the output format. json prints one JSON object per line. With a Go template, Docker's CLI runs the command, if it has the same one. Default: table.")
    private @Nullable Format format;

    /** Returns the format, or null if the option is absent. */
    @Nullable
    Format value() {
        return format;
    }
}
