package io.dunlin.metrics;

import io.dunlin.node.OverlayNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Binds a node's metrics to a Micrometer registry:
 * <pre>{@code
 * new DunlinMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>Every meter has the tag {@code node}. In a Prometheus registry, the meters have the same names as in
 * {@link Exposition}.
 *
 * <p>Values are cached for one second. The first read after the cache expires queries the node, and adds or removes
 * meters for networks and services. A new network therefore appears in the second scrape after its creation.
 *
 * <p>If the application outlives the node, close this binder when closing the node. This is especially important before
 * starting another node with the same name: a registry keeps each meter until it is removed, and does not accept a
 * second meter with the same name and tags.
 */
public final class DunlinMetrics implements MeterBinder, AutoCloseable {
    /**
     * How long metric values are cached. A scrape is expected to read all meters within this time, so it queries the
     * node only once.
     */
    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final OverlayNode node;
    private final LongSupplier nanoClock;
    private final LongSupplier wallClock;

    // guarded by this
    private final List<MeterRegistry> registries = new ArrayList<>();
    private final Map<Series, Map<MeterRegistry, io.micrometer.core.instrument.Meter>> meters = new HashMap<>();
    private Map<Series, Double> values = Map.of();
    private long readNanos;

    public DunlinMetrics(OverlayNode node) {
        this(node, System::nanoTime, System::currentTimeMillis);
    }

    DunlinMetrics(OverlayNode node, LongSupplier nanoClock, LongSupplier wallClock) {
        this.node = node;
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
    }

    /** One time series, which corresponds to one meter in a registry. */
    private record Series(Meter<NodeSnapshot> meter, List<String> labels) {
        Tags tags(String node) {
            var tags = new ArrayList<Tag>();
            for (int i = 0; i < labels.size(); i++) {
                tags.add(Tag.of(meter.labels().get(i), labels.get(i)));
            }
            return Tags.of("node", node).and(tags);
        }
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        registries.add(registry);
        read();
    }

    /** Removes the meters from all registries. */
    @Override
    public synchronized void close() {
        meters.values().forEach(DunlinMetrics::remove);
        meters.clear();
        registries.clear();
    }

    private static void remove(Map<MeterRegistry, io.micrometer.core.instrument.Meter> registered) {
        registered.forEach((registry, meter) -> registry.remove(meter));
    }

    private synchronized double value(Series series) {
        if (nanoClock.getAsLong() - readNanos >= CACHE_NANOS) {
            read();
        }
        return values.getOrDefault(series, Double.NaN);
    }

    private void read() {
        readNanos = nanoClock.getAsLong();
        var current = new HashMap<Series, Double>();
        NodeSnapshot snapshot = NodeSnapshot.of(node, wallClock.getAsLong());
        for (Meter<NodeSnapshot> meter : NodeMeters.ALL) {
            meter.reader().read(snapshot, (value, labels) -> current.put(new Series(meter, List.of(labels)), value));
        }
        values = current;
        meters.entrySet().removeIf(entry -> {
            boolean isRemoved = !current.containsKey(entry.getKey());
            if (isRemoved) {
                remove(entry.getValue());
            }
            return isRemoved;
        });
        for (Series series : current.keySet()) {
            var registered = meters.computeIfAbsent(series, _ -> new HashMap<>());
            registries.forEach(registry -> registered.computeIfAbsent(registry, each -> register(series, each)));
        }
    }

    /**
     * Registers a time series with a Micrometer registry. Micrometer keeps a weak reference to a meter's state object,
     * but a strong reference to its value function. The function therefore captures this binder, so that the binder is
     * not garbage-collected while its meters are registered.
     */
    private io.micrometer.core.instrument.Meter register(Series series, MeterRegistry registry) {
        Meter<NodeSnapshot> meter = series.meter();
        Tags tags = series.tags(node.name());
        String unit = meter.unit().isEmpty() ? null : meter.unit();
        if (meter.kind() == Meter.Kind.COUNTER) {
            return FunctionCounter.builder(dotted(meter.name()), this, _ -> value(series))
                    .tags(tags)
                    .baseUnit(unit)
                    .description(meter.help())
                    .register(registry);
        }
        return Gauge.builder(dotted(meter.seriesName()), () -> value(series))
                .tags(tags)
                .baseUnit(unit)
                .description(meter.help())
                .register(registry);
    }

    /** Converts a metric name to Micrometer's dot-separated naming convention. */
    private static String dotted(String name) {
        return name.replace('_', '.');
    }
}
