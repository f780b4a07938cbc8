package io.dunlin.daemon.api.reply;

/**
 * What a node measures, as it travels.
 *
 * @param text in one of Prometheus' formats; {@code GET /metrics} answers it as it is
 */
public record MetricsReply(String text) {}
