package io.dunlin.daemon.api.reply;

/**
 * The metrics of a node.
 *
 * @param text the metrics in the Prometheus or OpenMetrics text format, which {@code GET /metrics} returns without the
 *     JSON wrapper
 */
public record MetricsReply(String text) {}
