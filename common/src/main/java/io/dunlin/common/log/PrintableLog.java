package io.dunlin.common.log;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * A logger that sanitizes its arguments. All modules log through it. Many logged values come from
 * other machines or from files, so this class makes every value {@linkplain PrintableText printable}, without relying
 * on the embedding application or the logging backend.
 *
 * <p>Messages use the SLF4J format: {@code {}} is a placeholder for the next value, and the last value may be an
 * exception.
 *
 * <p>Some events go to a listener instead: the one that an application has set, or the standard output of
 * {@code overlay-node}. They reach SLF4J only if that is the {@link DefaultListener}.
 */
public final class PrintableLog {
    static {
        // The first message often reports a full heap, and a class whose initializer fails is unusable for good
        // (JLS 12.4.2). This call initializes the classes of SLF4J that a message needs.
        var _ = MessageFormatter.format("{}", Level.ERROR);
    }

    private final Logger log;

    PrintableLog(Logger log) {
        this.log = log;
    }

    /** Returns a logger that is named after the class that logs. */
    public static PrintableLog of(Class<?> owner) {
        return new PrintableLog(LoggerFactory.getLogger(owner));
    }

    public void error(String message, @Nullable Object... values) {
        if (log.isErrorEnabled()) {
            write(Level.ERROR, message, printable(values));
        }
    }

    public void warn(String message, @Nullable Object... values) {
        if (log.isWarnEnabled()) {
            write(Level.WARN, message, printable(values));
        }
    }

    public void info(String message, @Nullable Object... values) {
        if (log.isInfoEnabled()) {
            write(Level.INFO, message, printable(values));
        }
    }

    public void debug(String message, @Nullable Object... values) {
        if (log.isDebugEnabled()) {
            write(Level.DEBUG, message, printable(values));
        }
    }

    /** Reports a bug to a listener. */
    public void error(Consumer<String> listener, String line) {
        report(listener, System.Logger.Level.ERROR, line, this::error);
    }

    /** Reports a problem to a listener. */
    public void warn(Consumer<String> listener, String line) {
        report(listener, System.Logger.Level.WARNING, line, this::warn);
    }

    /** Reports a normal change to a listener. */
    public void info(Consumer<String> listener, String line) {
        report(
                listener,
                System.Logger.Level.INFO,
                line,
                listener instanceof DefaultListener own && own.isQuiet() ? this::debug : this::info);
    }

    private void write(Level level, String message, @Nullable Object[] values) {
        if (log instanceof LocationAwareLogger aware) {
            // Given this class's name, the backend attributes the record to our caller. Not all backends format here.
            var line = MessageFormatter.arrayFormat(message, values);
            aware.log(null, PrintableLog.class.getName(), level.toInt(), line.getMessage(), null, line.getThrowable());
            return;
        }
        switch (level.toInt()) { // A switch over the enum would initialize a synthetic class.
            case LocationAwareLogger.ERROR_INT -> log.error(message, values);
            case LocationAwareLogger.WARN_INT -> log.warn(message, values);
            case LocationAwareLogger.INFO_INT -> log.info(message, values);
            default -> log.debug(message, values);
        }
    }

    private static void report(
            Consumer<String> listener, System.Logger.Level level, String line, BiConsumer<String, String> logger) {
        if (listener instanceof DefaultListener(String prefix, var _)) {
            logger.accept("{}", prefix + line);
        } else if (listener instanceof LevelListener withLevels) {
            withLevels.accept(level, line);
        } else {
            listener.accept(line);
        }
    }

    private static @Nullable Object[] printable(@Nullable Object[] values) {
        var printable = new @Nullable Object[values.length];
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            boolean isLast = i == values.length - 1;
            printable[i] = isLast && value instanceof Throwable failure
                    ? PrintableFailure.of(failure)
                    : PrintableText.of(String.valueOf(value));
        }
        return printable;
    }
}
