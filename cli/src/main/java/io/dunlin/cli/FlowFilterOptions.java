package io.dunlin.cli;

import io.dunlin.daemon.api.spec.FlowSelection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The filters of {@code flows} and {@code trace}. */
final class FlowFilterOptions {
    @Option(names = "--endpoint", paramLabel = "NAME", description = "Show only traffic from or to this endpoint.")
    private @Nullable String endpoint;

    @Option(names = "--service", paramLabel = "NAME", description = "Show only traffic from or to this service.")
    private @Nullable String service;

    @Option(
            names = "--verdict",
            paramLabel = "VERDICT",
            description = "Show only traffic with this verdict: allowed, sent, audited, denied, no-backend,"
                    + " port-not-offered, dropped, or refused for the last four. Repeatable.")
    private List<String> verdicts = new ArrayList<>();

    /**
     * Returns the filters.
     *
     * @throws io.dunlin.overlay.input.BadInput if a verdict is unknown
     */
    FlowSelection selection() {
        var selection = new FlowSelection(endpoint, service, verdicts.isEmpty() ? null : String.join(",", verdicts));
        var _ = selection.toFilter();
        return selection;
    }
}
