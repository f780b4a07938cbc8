package io.dunlin.agent.pod;

import io.dunlin.daemon.web.StatusSite;
import io.dunlin.metrics.Exposition;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What a pod's status port reports. Readiness is left to the pod's own probes. */
record PodSite(PodMember member, OverlayNode node, Predicate<String> modules) implements StatusSite.Program {
    private static final String METRICS_MODULE = "jdk.management";

    @Override
    public List<Problem> problems() {
        return node.health().problems();
    }

    @Override
    public Optional<String> whyNotReady() {
        return Optional.empty();
    }

    @Override
    public String metrics(TextFormat format) {
        if (!modules.test(METRICS_MODULE)) {
            throw new BadInput("metrics need the module " + METRICS_MODULE + ", which this Java runtime lacks");
        }
        return member.status().metrics(format) + new Exposition(node).text(format);
    }
}
