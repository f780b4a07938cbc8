package io.dunlin.metrics;

import io.dunlin.node.OverlayNode;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Renders the metrics of a node and its process as text for Prometheus and compatible scrapers:
 * <pre>{@code
 * String text = new Exposition(node).text(TextFormat.OPENMETRICS);
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class Exposition {
    private final OverlayNode node;
    private final LongSupplier wallClock;

    public Exposition(OverlayNode node) {
        this(node, System::currentTimeMillis);
    }

    /**
     * Creates a renderer with a custom clock.
     *
     * @param wallClock supplies the time in milliseconds since the epoch
     */
    Exposition(OverlayNode node, LongSupplier wallClock) {
        this.node = node;
        this.wallClock = wallClock;
    }

    /** Returns the current values of all metrics in the given format. */
    public String text(TextFormat format) {
        var text = new MetricsText(format);
        add(NodeMeters.ALL, NodeSnapshot.of(node, wallClock.getAsLong()), text);
        add(ProcessMeters.ALL, ProcessMeters.SOURCE, text);
        return text.finish();
    }

    private static <T> void add(List<Meter<T>> meters, T source, MetricsText text) {
        for (Meter<T> meter : meters) {
            meter.reader().read(source, text.begin(meter));
        }
    }
}
