package io.dunlin.lb.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests how readiness and aliases affect the names of services. */
class ServiceNamesTest {
    private static final Vni NETWORK = new Vni(4096);
    private static final Service BLUE =
            Service.named(NETWORK, "blue").vip("10.0.0.1").backend(backend(11));
    private static final Service GREEN =
            Service.named(NETWORK, "green").vip("10.0.0.2").backend(backend(12));

    private ServiceDirectory directory =
            ServiceDirectory.of(ServiceTable.empty("n")).with(edit -> edit.putZone(NETWORK, ZoneSpec.named("shop")));

    private static Backend backend(int host) {
        return Backend.of("task." + host, "n", IpAddress.parse("10.0.0." + host));
    }

    private void change(Consumer<ServiceDirectory.Edit> changes) {
        directory = directory.with(changes);
    }

    private Zone zone() {
        return Objects.requireNonNull(directory.zone(NETWORK.value()));
    }

    /** Returns the last byte of each address of a name, in ascending order. */
    private String hosts(String name) {
        return zone().addressesOf(name)
                .map(all -> all.stream()
                        .map(address -> address.low() & 0xff)
                        .sorted()
                        .toList()
                        .toString())
                .orElse("undefined");
    }

    @Test
    void aStartingBackendIsATaskButAnswersForTheServiceOnlyIfNoneIsReady() {
        Service peers = BLUE.dnsRoundRobin().backend(backend(12)).backend(backend(13));
        var readiness = Map.of(backend(12), Readiness.STARTING, backend(13), Readiness.UNHEALTHY);
        change(edit -> edit.putService(peers, readiness));
        assertThat(hosts("tasks.blue")).isEqualTo("[11, 12]");
        assertThat(hosts("blue")).isEqualTo("[11]");

        change(edit -> edit.putService(peers.withoutBackend("task.11"), readiness));
        assertThat(hosts("blue")).isEqualTo("[12]");
    }

    @Test
    void anAliasFollowsAllOfItsServices() {
        change(edit -> edit.putAliases(NETWORK, "Blue", List.of("WEB")));
        assertThat(hosts("web")).isEqualTo("undefined");
        change(edit -> {
            edit.putService(BLUE);
            edit.putService(GREEN);
            edit.putAliases(NETWORK, "green", List.of("web", "next"));
        });
        assertThat(hosts("web")).isEqualTo("[1, 2]");
        assertThat(hosts("web.shop")).isEqualTo("[1, 2]");
        assertThat(hosts("tasks.web")).isEqualTo("[11, 12]");
        assertThat(zone().nameOf(IpAddress.parse("10.0.0.2"))).contains("green.shop");

        change(edit -> edit.putService(GREEN.dnsRoundRobin().backend(backend(13))));
        assertThat(hosts("web")).isEqualTo("[1, 12, 13]");
        change(edit -> edit.putZone(NETWORK, ZoneSpec.named("shop").internal()));
        assertThat(hosts("web")).as("in a rebuilt zone").isEqualTo("[1, 12, 13]");

        change(edit -> edit.putAliases(NETWORK, "green", List.of()));
        assertThat(hosts("web")).isEqualTo("[1]");
        assertThat(hosts("next")).isEqualTo("undefined");
        change(edit -> edit.removeService(NETWORK, "blue"));
        assertThat(hosts("web")).isEqualTo("undefined");
        assertThat(hosts("tasks.web")).isEqualTo("undefined");
    }

    @Test
    void anAliasMayBeTheNameOfAnotherService() {
        change(edit -> {
            edit.putService(GREEN);
            edit.putAliases(NETWORK, "green", List.of("blue"));
        });
        change(edit -> edit.putService(BLUE));
        assertThat(hosts("blue")).isEqualTo("[1, 2]");
        change(edit -> edit.removeService(NETWORK, "blue"));
        assertThat(hosts("blue")).isEqualTo("[2]");
        assertThat(zone().nameOf(IpAddress.parse("10.0.0.1"))).isEmpty();
        assertThat(zone().nameOf(IpAddress.parse("10.0.0.2"))).contains("green.shop");
        change(edit -> {
            edit.putService(BLUE);
            edit.putAliases(NETWORK, "green", List.of());
        });
        assertThat(hosts("blue")).isEqualTo("[1]");
    }
}
