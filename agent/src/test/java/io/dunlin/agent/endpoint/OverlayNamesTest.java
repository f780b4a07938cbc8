package io.dunlin.agent.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.NamedEndpoint;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OverlayNamesTest {
    private static final IpAddress ONE = IpAddress.parse("10.0.0.2");
    private static final IpAddress TWO = IpAddress.parse("10.0.0.3");
    private static final IpAddress VIP = IpAddress.parse("10.0.0.9");

    private Optional<Zone> zone = Optional.of(Zone.of(ZoneSpec.named("Backend")).with(edit -> {
        edit.putEndpoint("Web.1", List.of(ONE));
        edit.putEndpoint("localhost", List.of(TWO));
        edit.putService("web", List.of(VIP), List.of(ONE, TWO));
    }));
    private final OverlayNames names =
            new OverlayNames("Backend", new NamePolicy(Optional.empty(), Set.of()), () -> zone);

    private OverlayNames inNamespace(String namespace, String... declared) {
        var policy = new NamePolicy(Optional.of(namespace + ".svc.cluster.local"), Set.of(declared));
        return new OverlayNames("Backend", policy, () -> zone);
    }

    private void addBackend(String name, String service) {
        zone = zone.map(before -> before.with(edit -> {
            edit.putEndpoint(name, List.of(TWO));
            edit.putService(service, List.of(VIP), List.of(TWO));
        }));
    }

    @Test
    void namesResolveAsInTheNetworksDns() {
        assertThat(names.lookup("WEB.1.")).contains(List.of(ONE));
        assertThat(names.lookup("web.backend")).contains(List.of(VIP));
        assertThat(names.lookup("tasks.web")).contains(List.of(ONE, TWO));
        assertThat(names.lookup("tasks.web")).contains(List.of(TWO, ONE));
        assertThat(names.nameOf(ONE)).contains("Web.1");
        assertThat(names.nameOf(VIP)).contains("web");
        assertThat(names.nameOf(IpAddress.parse("10.0.0.77"))).isEmpty();
    }

    @Test
    void otherNamesBelongToTheHost() {
        for (String name : List.of(
                "db",
                "1",
                "backend",
                "localhost",
                "example.org",
                "host.docker.backend",
                "",
                ".",
                "a..b",
                "wéb",
                "x".repeat(300))) {
            assertThat(names.lookup(name)).as(name).isEmpty();
        }
    }

    @Test
    void aQualifiedOrSeenNameNeverFallsBackToTheHost() {
        assertThat(names.lookup("db.backend")).contains(List.of());
        assertThat(names.lookup("db.2.backend")).contains(List.of());
        assertThat(names.lookup("tasks.db.backend")).contains(List.of());
        assertThat(names.lookup("web")).contains(List.of(VIP));

        zone = Optional.empty();

        assertThat(names.lookup("Web")).contains(List.of());
    }

    @Test
    void anExternalNameThatAPeerTookStaysTheHostsWhileItRunsAndAfterwards() {
        String name = "billing.example.com";
        var vni = new Vni(7);
        ServiceDirectory directory = ServiceDirectory.of(ServiceTable.empty("me"))
                .with(edit -> {
                    edit.putZone(vni, ZoneSpec.named("backend"));
                    edit.putEndpoint(new NamedEndpoint(vni, name, List.of(ONE)));
                    edit.putEndpoint(new NamedEndpoint(vni, "db.local", List.of(TWO)));
                    edit.setQualifiedOnly(vni, name, true);
                });
        zone = Optional.ofNullable(directory.zone(vni.value()));
        names.remember(name);
        names.rememberService(name);
        names.remember("db.local");

        assertThat(names.lookup(name)).isEmpty();
        assertThat(names.nameOf(ONE)).contains(name + ".backend");
        assertThat(names.nameOf(TWO)).contains("db.local");

        zone = Optional.empty();

        assertThat(names.lookup(name)).isEmpty();
        assertThat(names.lookup("tasks." + name)).isEmpty();
        assertThat(names.lookup(name + ".backend")).contains(List.of());
        assertThat(names.lookup("db.local")).contains(List.of());
    }

    @Test
    void aJvmAdvertisesANameThatItsPeersResolve() {
        assertThat(names.forPeers("host.example.com")).isEqualTo("host.example.com.backend");
        assertThat(names.forPeers("host.example.com-4711")).isEqualTo("host.example.com-4711");
    }

    @Test
    void theNameThatWasLeastRecentlyUsedIsForgottenFirst() {
        names.remember("used");
        names.remember("unused");
        for (int i = 0; i < OverlayNames.MAX_REMEMBERED; i++) {
            names.remember("job-" + i);
            assertThat(names.lookup("used")).isPresent();
        }

        assertThat(names.lookup("unused")).isEmpty();
    }

    @Test
    void everyKubernetesNameOfAServiceLeadsToTheOverlayEvenAfterItIsGone() {
        OverlayNames shop = inNamespace("shop");
        List<String> forms = List.of("web.shop", "web.shop.svc", "WEB.shop.svc.cluster.local.");
        forms.forEach(name -> assertThat(shop.lookup(name)).as(name).contains(List.of(VIP)));
        forms.forEach(name -> assertThat(names.lookup(name)).as(name).isEmpty());

        zone = Optional.empty();

        forms.forEach(name -> assertThat(shop.lookup(name)).as(name).contains(List.of()));
    }

    @Test
    void aDeclaredServiceAndItsPodsAreTheOverlaysBeforeTheyExist() {
        OverlayNames shop = inNamespace("shop", "kafka");
        List<String> domains = List.of("", ".shop", ".shop.svc", ".shop.svc.cluster.local");
        assertThat(shop.lookup("tasks.kafka")).contains(List.of());
        for (String domain : domains) {
            assertThat(shop.lookup("kafka" + domain)).as(domain).contains(List.of());
            assertThat(shop.lookup("kafka-0.kafka" + domain)).as(domain).contains(List.of());
        }

        addBackend("kafka-0", "kafka");

        for (String domain : domains) {
            assertThat(shop.lookup("kafka" + domain)).as(domain).contains(List.of(VIP));
            assertThat(shop.lookup("kafka-0.kafka" + domain)).as(domain).contains(List.of(TWO));
        }
    }

    @Test
    void aServiceMayHaveTheNameOfItsNamespace() {
        addBackend("kafka-0", "kafka");
        OverlayNames kafka = inNamespace("kafka", "kafka");

        assertThat(kafka.lookup("kafka.kafka.svc")).contains(List.of(VIP));
        assertThat(kafka.lookup("kafka-0.kafka.kafka")).contains(List.of(TWO));
        assertThat(kafka.lookup("kafka-1.kafka")).contains(List.of());
        assertThat(kafka.lookup("db.kafka")).isEmpty();
    }

    @Test
    void otherServicesStayTheHostsEvenIfTheNetworkHasTheNameOfTheNamespace() {
        for (String name : List.of("db", "db.shop", "db-0.db.shop.svc", "web.bank", "web.bank.svc.cluster.local")) {
            assertThat(inNamespace("shop", "web").lookup(name)).as(name).isEmpty();
        }
        assertThat(inNamespace("backend").lookup("db.backend")).isEmpty();
    }

    @Test
    void aPeerCannotTakeANameOutsideTheNamespaceNorThatOfTheApiServer() {
        addBackend("route-66", "com");
        addBackend("example", "kubernetes");

        for (String name : List.of(
                "route-66.com",
                "example.app",
                "web.default.com",
                "web.default.svc.cluster",
                "web.default.svc.cluster.local.com",
                "kubernetes.default",
                "kubernetes.default.svc.cluster.local")) {
            assertThat(inNamespace("default", "app").lookup(name)).as(name).isEmpty();
        }
    }
}
