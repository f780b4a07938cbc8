package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.MetricsReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.metrics.Exposition;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.OverlayNode;

/** What the node measures, for scrapers. */
record MetricsRequest(Exposition exposition) implements Request {
    MetricsRequest(OverlayNode node) {
        this(new Exposition(node));
    }

    @Override
    public String name() {
        return "metrics";
    }

    @Override
    public String form() {
        return "{\"ask\":\"metrics\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        String format = new RequestFields(request, "ask", "format").text("format");
        return Answer.of(new MetricsReply(exposition.text(format(format == null ? "openmetrics" : format))));
    }

    private static TextFormat format(String text) {
        return switch (text) {
            case "openmetrics" -> TextFormat.OPENMETRICS;
            case "prometheus" -> TextFormat.PROMETHEUS;
            default -> throw new BadInput("\"format\" \"" + text + "\": allowed are openmetrics and prometheus");
        };
    }
}
