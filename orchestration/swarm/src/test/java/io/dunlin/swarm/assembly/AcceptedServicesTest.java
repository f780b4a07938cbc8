package io.dunlin.swarm.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.OfferedService;
import io.dunlin.node.reconcile.RejectedStateException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AcceptedServicesTest {
    private static final int BAD_PORT = 13;

    private Map<String, List<OfferedService>> onNode = Map.of();

    private final AcceptedServices services = new AcceptedServices(all -> {
        if (all.values().stream()
                .flatMap(List::stream)
                .anyMatch(each -> each.published().getFirst().published() == BAD_PORT)) {
            throw new RejectedStateException("it does not fit");
        }
        onNode = all;
    });

    private static OfferedService service(String name, int port) {
        return new OfferedService(ServiceSpec.named(name), List.of(PublishedPort.tcp(port, 80)), List.of());
    }

    private static Map<String, List<OfferedService>> all(OfferedService... services) {
        return Map.of("backend", List.of(services));
    }

    @Test
    void aRefusedServiceStaysAsItWasAndAllOtherChangesApply() {
        services.offer(all(service("kept", 1), service("changed", 2), service("removed", 3)));
        var wanted = all(service("kept", BAD_PORT), service("changed", 4), service("bad", BAD_PORT), service("new", 5));

        assertThatThrownBy(() -> services.offer(wanted))
                .hasMessage("service kept is skipped (it does not fit); service bad is skipped (it does not fit)");
        assertThat(onNode).isEqualTo(all(service("kept", 1), service("changed", 4), service("new", 5)));
        assertThat(services.withoutRejected(wanted)).isEqualTo(onNode);

        var mended = all(service("kept", 6), service("bad", 7));
        services.offer(mended);
        assertThat(onNode).isEqualTo(mended);
        assertThat(services.withoutRejected(mended)).isEqualTo(mended);
    }
}
