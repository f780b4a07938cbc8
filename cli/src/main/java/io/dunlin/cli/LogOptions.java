package io.dunlin.cli;

import io.dunlin.cli.log.LogFormat;
import io.dunlin.cli.log.LogLevel;
import io.dunlin.cli.log.ProgramLog;
import io.dunlin.common.log.LevelListener;
import java.io.PrintWriter;
import java.time.InstantSource;
import picocli.CommandLine.Option;

/** The logging options of long-running commands. */
final class LogOptions {
    @Option(
            names = "--log-level",
            paramLabel = "error|warn|info|debug|trace",
            defaultValue = "info",
            description = "Set the log level. Logs are written to standard error. Default: ${DEFAULT-VALUE}.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private LogLevel level;

    @Option(
            names = "--log-format",
            paramLabel = "text|json",
            defaultValue = "text",
            description =
                    "Set the log format. json prints one object per line with time, level and message, and also applies to standard output. Default: ${DEFAULT-VALUE}.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private LogFormat format;

    void apply() {
        ProgramLog.configure(level, format);
    }

    /** Returns a listener that prints a node's events as lines of the log, whatever its level is. */
    LevelListener progressPrinter(PrintWriter out, InstantSource clock) {
        return ProgramLog.printer(out, format, clock);
    }
}
