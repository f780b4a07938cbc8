/**
 * Exports a node's metrics. {@link io.dunlin.metrics.Exposition} renders them in the Prometheus text format, and
 * {@link io.dunlin.metrics.DunlinMetrics} binds them to Micrometer.
 */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // Micrometer is an automatic module
module io.dunlin.metrics {
    requires transitive io.dunlin.node;
    requires java.management;
    requires jdk.management;
    requires static transitive micrometer.core;
    requires static transitive org.jspecify;

    exports io.dunlin.metrics;
}
