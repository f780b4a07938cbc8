package io.dunlin.daemon.text;

import io.dunlin.daemon.api.reply.ExplainReply;
import java.util.ArrayList;
import java.util.List;

/** The output of {@code explain}. */
public final class ExplainText {
    private ExplainText() {}

    public static List<String> lines(ExplainReply reply) {
        var lines = new ArrayList<String>();
        for (ExplainReply.Step step : reply.steps()) {
            lines.add(String.format("%-14s  %-9s  %s", step.stage().replace('-', ' '), step.status(), step.detail()));
        }
        lines.add(reply.verdict() + (reply.cause() == null ? "" : ": " + reply.cause()));
        if (reply.remedy() != null) {
            lines.add("fix: " + reply.remedy());
        }
        return lines;
    }
}
