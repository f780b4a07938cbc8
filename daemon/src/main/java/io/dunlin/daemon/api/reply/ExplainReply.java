package io.dunlin.daemon.api.reply;

import io.dunlin.node.Explanation;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of an {@link Explanation}. Constants are in lower case, with hyphens.
 *
 * @param cause absent if the target is reachable
 * @param remedy absent if the target is reachable
 */
public record ExplainReply(
        String verdict,
        List<Step> steps,
        @Nullable String cause,
        @Nullable String remedy) {
    public static final String REACHABLE = nameOf(Explanation.Verdict.REACHABLE);

    /** What was found at one stage. */
    public record Step(String stage, String status, String detail) {}

    public static ExplainReply of(Explanation explanation) {
        return new ExplainReply(
                nameOf(explanation.verdict()),
                explanation.steps().stream()
                        .map(step -> new Step(nameOf(step.stage()), nameOf(step.status()), step.detail()))
                        .toList(),
                explanation.cause().orElse(null),
                explanation.remedy().orElse(null));
    }

    public ExplainReply withRemedy(String other) {
        return new ExplainReply(verdict, steps, cause, other);
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
