package io.dunlin.cli.log;

import io.dunlin.common.log.LevelListener;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.util.List;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Sends the library's log to standard error through {@code java.util.logging}. The settings apply to the whole JVM. */
public final class ProgramLog {
    /**
     * The root logger. This class keeps strong references to its loggers, because the JDK would otherwise
     * garbage-collect them and lose their configured levels.
     */
    private static final Logger ROOT = Logger.getLogger("");

    private static final Logger DUNLIN = Logger.getLogger("io.dunlin");

    /** MicroRaft's logger. Its level is set separately, because MicroRaft logs routine Raft events as warnings. */
    private static final Logger MICRORAFT = Logger.getLogger("io.microraft");

    private ProgramLog() {}

    /** Sets the log level and format. At level {@code INFO}, third-party libraries log only warnings and errors. */
    public static void configure(LogLevel level, LogFormat format) {
        for (Handler each : List.of(ROOT.getHandlers())) {
            ROOT.removeHandler(each);
        }
        var handler = new LastingHandler(level.level());
        handler.setLevel(Level.ALL);
        handler.setFormatter(new LineFormatter(format, Journal.isStandardError()));
        ROOT.addHandler(new OncePerMinute(handler));
        ROOT.setLevel(level == LogLevel.INFO ? LogLevel.WARN.level() : level.level());
        DUNLIN.setLevel(level.level());
        boolean isForDebugging = level == LogLevel.DEBUG || level == LogLevel.TRACE;
        MICRORAFT.setLevel(isForDebugging ? level.level() : Level.SEVERE);
    }

    /** Returns a listener that prints lines in the log's format on standard output. */
    public static LevelListener printer(PrintWriter out, LogFormat format, InstantSource clock) {
        boolean isForJournal = Journal.isStandardOutput();
        return (given, message) -> {
            LogLevel level = LogLevel.of(given.getSeverity());
            String line = format.line(clock.instant(), level, message, null);
            out.println(isForJournal ? Journal.lines(level, line) : line);
        };
    }

    /**
     * Keeps logging the library's warnings while the JVM exits. The JDK's shutdown hook removes and closes all handlers, and runs
     * beside the hook that closes the node, which may have to report lost data.
     */
    private static final class LastingHandler extends ConsoleHandler {
        private final Level threshold;

        LastingHandler(Level configured) {
            this.threshold = configured.intValue() > Level.WARNING.intValue() ? configured : Level.WARNING;
        }

        @Override
        public synchronized void close() {
            super.close();
            setLevel(threshold);
            setFilter(event -> String.valueOf(event.getLoggerName()).startsWith(DUNLIN.getName()));
            ROOT.addHandler(this);
        }
    }

    private static final class LineFormatter extends Formatter {
        private final LogFormat format;

        private final boolean isForJournal;

        LineFormatter(LogFormat format, boolean isForJournal) {
            this.format = format;
            this.isForJournal = isForJournal;
        }

        @Override
        public String format(LogRecord event) {
            LogLevel level = LogLevel.of(event.getLevel().intValue());
            String line = format.line(event.getInstant(), level, String.valueOf(event.getMessage()), event.getThrown());
            return (isForJournal ? Journal.lines(level, line) : line) + System.lineSeparator();
        }
    }
}
