package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
     * @throws BadInput if a verdict is unknown
     */
    FlowSelection selection() {
        var selection = new FlowSelection(endpoint, service, verdicts.isEmpty() ? null : String.join(",", verdicts));
        var _ = selection.toFilter();
        return selection;
    }

    /** Returns a warning for each name that the node does not know, because a misspelled filter matches nothing. */
    List<String> unknownNames(ControlClient node) {
        var warnings = new ArrayList<String>();
        if (endpoint != null && !mayHaveEndpoint(node, endpoint)) {
            warnings.add("warning: no endpoint in this node's networks is named " + endpoint
                    + ": \"overlay-node status\" lists them");
        }
        if (service != null && !mayHaveService(node, service)) {
            warnings.add("warning: this node knows no service named " + service
                    + ": \"overlay-node service ls\" lists them");
        }
        return warnings;
    }

    /** Like the filter, accepts {@code web.1} for the task {@code web.1.ID}. */
    private static boolean mayHaveEndpoint(ControlClient node, String name) {
        String prefix = name.toLowerCase(Locale.ROOT) + ".";
        try {
            return node.send(new GetStatus()).networks().stream()
                    .flatMap(network -> network.endpoints().stream())
                    .anyMatch(each -> (each.name().toLowerCase(Locale.ROOT) + ".").startsWith(prefix));
        } catch (IOException | BadInput _) {
            return true; // A missing hint must not fail the command.
        }
    }

    private static boolean mayHaveService(ControlClient node, String name) {
        try {
            return node.send(new ListServices()).services().stream()
                    .anyMatch(each -> each.name().equalsIgnoreCase(name));
        } catch (IOException | BadInput _) {
            return true; // The filters must also work while no manager answers.
        }
    }
}
