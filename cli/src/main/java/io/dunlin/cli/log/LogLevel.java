package io.dunlin.cli.log;

import java.util.Locale;
import java.util.logging.Level;

/** The minimum severity that is logged. The names match SLF4J's levels. */
public enum LogLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG,
    TRACE;

    Level level() {
        return switch (this) {
            case ERROR -> Level.SEVERE;
            case WARN -> Level.WARNING;
            case INFO -> Level.INFO;
            case DEBUG -> Level.FINE;
            case TRACE -> Level.FINEST;
        };
    }

    /** Returns the SLF4J level that slf4j-jdk14 maps to the given severity of the JDK's loggers. */
    static LogLevel of(int severity) {
        for (LogLevel each : values()) {
            if (severity >= each.level().intValue()) {
                return each;
            }
        }
        return TRACE;
    }

    /** Returns the name as written on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
