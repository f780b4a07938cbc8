package io.dunlin.swarm.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Grants;
import io.dunlin.cluster.manager.NetworkAllocations.Entry;
import io.dunlin.cluster.manager.NetworkAllocations.TaskService;
import io.dunlin.cluster.state.NamePatterns;
import io.dunlin.cluster.state.Scope;
import io.dunlin.ipam.Address;
import io.dunlin.node.managers.Admission;
import io.dunlin.node.managers.Admission.Authority;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the identities of a node that runs a program of the service web, and is starting a container of the service api. */
class NodeGrantsTest {
    private static final Address INGRESS = Address.parse("10.0.0.2");
    private static final Address WEB = Address.parse("10.0.0.3");
    private static final Address FREE = Address.parse("fd00::1:0");
    private static final Address FOREIGN = Address.parse("10.0.0.5");
    private static final List<Address> OWN = List.of(INGRESS, WEB, FREE);
    private static final String LONG = "x".repeat(60);
    private static final ReservedNames CLOSED = ReservedNames.ofClosed(Set.of());
    private static final ReservedNames ATTACHABLE = ReservedNames.ofAttachable(
            "Backend",
            List.of(
                    new TaskService("Web", false),
                    new TaskService("api", false),
                    new TaskService("agent", true),
                    new TaskService(LONG, false)),
            Map.of("web", List.of("www"), "manual", List.of("legacy")),
            NamePatterns.NONE);

    private static NodeGrants node(Optional<Scope> scope) {
        List<Grants.Task> tasks = List.of(
                new Grants.Task("web.1.aaaaaa", "web", List.of(WEB), List.of()),
                new Grants.Task("api.1.bbbbbb", "api", List.of(), List.of()));
        var grants = new Grants(scope.isEmpty() ? tasks : List.of(), List.of(INGRESS), scope);
        return new NodeGrants(new Entry("n", OWN, List.of(), Optional.of(grants)), GrantedNames.NONE);
    }

    private static Admission admit(Address address, String name, String service, ReservedNames reserved) {
        return node(Optional.empty())
                .admit(List.of(address), Admission.announced(name, List.of(service), Map.of()), reserved, true)
                .orElseThrow();
    }

    @Test
    void aStartingContainerMayUseAnAddressThatNoOtherTaskHas() {
        assertThat(admit(FREE, "api.1.bbbbbb", "api", CLOSED))
                .isEqualTo(new Admission("api.1.bbbbbb", List.of("api"), Map.of(), Authority.MANAGERS, true));
        assertThat(admit(WEB, "api.1.bbbbbb", "api", CLOSED).services()).isEmpty();
        assertThat(admit(FREE, "web.1.aaaaaa", "web", CLOSED))
                .isEqualTo(Admission.announced("unnamed-fd00--1-0", List.of(), Map.of()));
    }

    @Test
    void aTaskThatItsRunnerHasNamedDifferentlyStaysABackend() {
        assertThat(admit(WEB, "mine", "web", ATTACHABLE))
                .isEqualTo(new Admission("mine", List.of("web"), Map.of(), Authority.NODE, true));
    }

    @Test
    void withManagersOfTheLastReleaseOnlyTheirServicesAreCheckedAndNothingIsVerified() {
        var node = new NodeGrants(new Entry("n", OWN, List.of("Web"), Optional.empty()), GrantedNames.NONE);
        var announced = Admission.announced("any", List.of("web", "API", "unmanaged"), Map.of("k", "v"));

        assertThat(node.admit(List.of(FREE), announced, ReservedNames.ofClosed(Set.of("web", "api")), true))
                .contains(Admission.announced("any", List.of("web", "unmanaged"), Map.of("k", "v")));
        assertThat(node.admit(List.of(FOREIGN), announced, CLOSED, true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "client, true, true",
        "web.1, true, true",
        "web.backup, true, true",
        "legacy, true, true",
        "WEB, true, false",
        "www, true, false",
        "Web.12.x7k2p9, false, false",
        "web.1.x7k2p9.backend, false, false",
        "agent.x7k2p9, false, false",
        "tasks.web, false, false",
        "tasks.www.backend, false, false",
        "web.backend, false, false"
    })
    void namesThatResolveToTasksAreReserved(String name, boolean isForEndpoints, boolean isForServices) {
        assertThat(ATTACHABLE.allowsEndpoint(name)).isEqualTo(isForEndpoints);
        assertThat(ATTACHABLE.allowsService(name)).isEqualTo(isForServices);
    }

    @Test
    void theNameThatDockerGivesATaskIsReserved() {
        String id = "x7k2p".repeat(5);
        assertThat(ATTACHABLE.allowsService("web.1." + id)).isFalse();
        assertThat(ATTACHABLE.allowsService("agent." + id + "." + id)).isFalse();
        assertThat(ATTACHABLE.allowsService("manual.1." + id)).isTrue();
    }

    @Test
    void aNameThatATokenReservesBelongsOnlyToTheNodesThatItIsGrantedTo() {
        var names = new NamePatterns(List.of("kv-*", "db"));
        var reserved = ReservedNames.ofAttachable("Backend", List.of(), Map.of(), names);
        var scope = Optional.of(new Scope(List.of("backend"), List.of(), new TreeMap<>()));
        var entry = new Entry("n", OWN, List.of(), Optional.of(new Grants(List.of(), List.of(), scope)));
        BiFunction<NodeGrants, String, String> admit =
                (node, name) -> node.admit(List.of(WEB), Admission.announced(name, List.of(), Map.of()), reserved, true)
                        .map(admitted -> admitted.name() + " " + admitted.authority())
                        .orElseThrow();
        var holder = new NodeGrants(entry, new GrantedNames(names, true));
        var borrower = new NodeGrants(entry, new GrantedNames(names, false));
        var client = new NodeGrants(entry, GrantedNames.NONE);
        var worker = new NodeGrants(
                new Entry("n", OWN, List.of(), Optional.of(new Grants(List.of(), List.of(), Optional.empty()))),
                GrantedNames.NONE);

        for (String name : List.of("kv-0", "KV-", "db", "db.backend")) {
            assertThat(admit.apply(holder, name)).isEqualTo(name + " MANAGERS");
            assertThat(admit.apply(borrower, name)).isEqualTo(name + " MANAGERS");
            assertThat(admit.apply(client, name)).isEqualTo("unnamed-10-0-0-3 TOKEN");
            assertThat(admit.apply(worker, name)).isEqualTo("unnamed-10-0-0-3 NODE");
            assertThat(worker.mayDefine(name, reserved)).isFalse();
        }
        assertThat(admit.apply(holder, "db2")).isEqualTo("unnamed-10-0-0-3 TOKEN");
        assertThat(admit.apply(borrower, "db2")).isEqualTo("db2 TOKEN");
        assertThat(admit.apply(client, "db2")).isEqualTo("db2 TOKEN");
        assertThat(worker.mayDefine("db2", reserved)).isTrue();
    }

    @Test
    void theShortenedNameOfATaskIsReserved() {
        assertThat(ATTACHABLE.allowsEndpoint(LONG.substring(0, 54) + ".1.x7k2p9"))
                .isFalse();
    }

    @Test
    void noAnnouncementYieldsAVerifiableIdentityThatWasNotGranted() {
        long seed = 64;
        var random = new Random(seed);
        var scope = new Scope(List.of("backend"), List.of("ci"), new TreeMap<>(Map.of("team", "ci")));
        List<String> names = List.of("web.1.aaaaaa", "api.1.bbbbbb", "ingress-n", "INGRESS-N", "backup");
        for (int round = 0; round < 5000; round++) {
            boolean isScoped = random.nextBoolean();
            NodeGrants node = node(Optional.of(scope).filter(_ -> isScoped));
            ReservedNames reserved = random.nextBoolean() ? CLOSED : ATTACHABLE;
            List<Address> claimed = some(random, INGRESS, WEB, FREE, FOREIGN);
            var announced = Admission.announced(
                    names.get(random.nextInt(names.size())),
                    some(random, "web", "api", "ci", "unmanaged"),
                    Map.of("team", random.nextBoolean() ? "ci" : "ops"));
            Admission granted = claimed.isEmpty()
                    ? null
                    : node.admit(claimed, announced, reserved, true).orElse(null);
            if (granted == null) {
                continue;
            }
            String context = "seed " + seed + ": " + announced + " at " + claimed;
            var again = Admission.announced(granted.name(), granted.services(), granted.labels());
            assertThat(node.admit(claimed, again, reserved, true)).as(context).contains(granted);
            assertThat(claimed).as(context).isSubsetOf(OWN);
            if (granted.authority() != Authority.NODE) {
                String service = claimed.contains(WEB) ? "web" : "api";
                assertThat(granted.services())
                        .as(context)
                        .isSubsetOf(claimed.contains(INGRESS) ? List.of() : List.of(isScoped ? "ci" : service));
                assertThat(granted.labels()).as(context).isIn(Map.of(), isScoped ? scope.labels() : Map.of());
            }
        }
    }

    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    private static <T> List<T> some(Random random, T... values) {
        return Stream.of(values).filter(_ -> random.nextInt(3) == 0).toList();
    }
}
