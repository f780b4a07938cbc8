package io.dunlin.agent.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.LocationAwareLogger;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/** Sends the output of the agent's private copy of SLF4J to the {@link Console}. */
public final class ConsoleProvider implements SLF4JServiceProvider, ILoggerFactory {
    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter context = new NOPMDCAdapter();

    @Override
    public Logger getLogger(String name) {
        return new ConsoleLogger(name);
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return this;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return context;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }

    @Override
    public void initialize() {}

    private static final class ConsoleLogger extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        ConsoleLogger(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return Console.isEnabled(Console.Level.DEBUG);
        }

        @Override
        public boolean isInfoEnabled() {
            return Console.isEnabled(Console.Level.INFO);
        }

        @Override
        public boolean isWarnEnabled() {
            return Console.isEnabled(Console.Level.WARN);
        }

        @Override
        public boolean isErrorEnabled() {
            return Console.isEnabled(Console.Level.ERROR);
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] values,
                @Nullable Throwable failure) {
            // A switch over the enum would initialize a synthetic class, which fails for good if the heap is full.
            Console.Level severity = switch (level.toInt()) {
                case LocationAwareLogger.ERROR_INT -> Console.Level.ERROR;
                case LocationAwareLogger.WARN_INT -> Console.Level.WARN;
                case LocationAwareLogger.INFO_INT -> Console.Level.INFO;
                default -> Console.Level.DEBUG;
            };
            Console.log(severity, MessageFormatter.basicArrayFormat(pattern, values), failure);
        }
    }
}
