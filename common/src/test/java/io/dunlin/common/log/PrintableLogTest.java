package io.dunlin.common.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;

/** Tests the log output as an embedding application with its own logging backend sees it. */
class PrintableLogTest {
    private final List<String> lines = new ArrayList<>();
    private final List<String> levels = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final PrintableLog log = new PrintableLog(logger());

    private Logger logger() {
        return (Logger) Proxy.newProxyInstance(
                PrintableLogTest.class.getClassLoader(), new Class<?>[] {Logger.class}, (_, method, given) -> {
                    if (method.getReturnType() == boolean.class) {
                        return true;
                    }
                    var event = MessageFormatter.arrayFormat((String) given[0], (Object[]) given[1]);
                    lines.add(event.getMessage());
                    levels.add(method.getName());
                    if (event.getThrowable() != null) {
                        failures.add(event.getThrowable());
                    }
                    return null;
                });
    }

    @Test
    void untrustedValuesAreSanitized() {
        log.warn("node {}: refused of node {}: {}", "host1", "evil\nERROR\u001b[2J", 7);
        assertThat(lines).containsExactly("node host1: refused of node evil ERROR [2J: 7");
    }

    @Test
    void exceptionsAreSanitizedWithTheirStackAndCause() {
        var failure = new IllegalStateException("outer", new IOException("name \"\u009b2J\""));
        log.error("node {}", "host1", failure);
        Throwable logged = failures.getFirst();
        assertThat(logged).hasToString("java.lang.IllegalStateException: outer");
        assertThat(logged.getStackTrace()).isEqualTo(failure.getStackTrace());
        assertThat(logged.getCause()).hasToString("java.io.IOException: name \" 2J\"");
    }

    @Test
    void eventsWithoutAListenerAreLoggedWithTheirLevelAndNode() {
        log.info(DefaultListener.of("host1"), "service {} is\nready");
        log.warn(DefaultListener.PLAIN, "the disk is full");
        log.error(DefaultListener.PLAIN, "a bug");
        assertThat(lines).containsExactly("node host1: service {} is ready", "the disk is full", "a bug");
        assertThat(levels).containsExactly("info", "warn", "error");
    }

    @Test
    void aListenerReplacesTheLogger() {
        var received = new ArrayList<String>();
        log.warn(received::add, "the disk is full");
        assertThat(received).containsExactly("the disk is full");
        assertThat(lines).isEmpty();
    }

    @Test
    void printableExceptionIsLoggedUnchanged() {
        var failure = new IOException("gone");
        log.warn("node {}", "host1", failure);
        assertThat(failures).containsExactly(failure);
    }
}
