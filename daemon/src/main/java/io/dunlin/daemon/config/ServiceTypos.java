package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.Suggestion;
import io.dunlin.node.reconcile.DesiredNetwork;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds endpoints that have probably misspelled their service, and so would run without its rules. Another host may define the
 * service, so only a name that resembles one in the same file is suspect, and it is no error.
 */
final class ServiceTypos {
    private ServiceTypos() {}

    static List<String> warnings(DesiredNetwork network) {
        List<String> defined =
                network.services().stream().map(DesiredNetwork.Service::name).toList();
        var warnings = new ArrayList<String>();
        for (DesiredNetwork.Endpoint endpoint : network.endpoints()) {
            String service = endpoint.spec().service();
            if (service != null && defined.stream().noneMatch(service::equalsIgnoreCase)) {
                Suggestion.of(service, defined)
                        .ifPresent(similar -> warnings.add(endpoint.errorPrefix() + "endpoint \"" + endpoint.name()
                                + "\" names the service \"" + service
                                + "\", which this file does not define, so it gets neither"
                                + " the calls nor the rules of \"" + similar + "\": did you mean that?"));
            }
        }
        return warnings;
    }
}
