package io.dunlin.common.log;

import java.util.function.Consumer;

/**
 * The listener for the events of a node whose application has set none. {@link PrintableLog} recognizes it, and logs each
 * event through SLF4J, with its level and under the name of the class that reports it. Wrapping this listener in another
 * one loses both.
 *
 * @param prefix the start of each line, which tells the nodes of one JVM apart
 * @param isQuiet whether normal changes are logged at DEBUG instead of INFO
 */
public record DefaultListener(String prefix, boolean isQuiet) implements Consumer<String> {
    /** The listener for lines that need no prefix. */
    public static final DefaultListener PLAIN = new DefaultListener("", false);

    private static final PrintableLog LOG = PrintableLog.of(DefaultListener.class);

    public static DefaultListener of(String node) {
        return new DefaultListener("node " + node + ": ", false);
    }

    public DefaultListener quiet() {
        return new DefaultListener(prefix, true);
    }

    @Override
    public void accept(String line) {
        LOG.info(this, line);
    }
}
