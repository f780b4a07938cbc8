package io.dunlin.kubernetes;

import static io.dunlin.kubernetes.ViewBuilderTest.at;
import static io.dunlin.kubernetes.ViewBuilderTest.parse;
import static io.dunlin.kubernetes.client.ApiFailure.Reason.REFUSED;
import static io.dunlin.kubernetes.client.ApiFailure.Reason.TOO_LARGE;
import static io.dunlin.kubernetes.client.ApiFailure.Reason.UNAVAILABLE;
import static io.dunlin.kubernetes.mock.Json.HTTP;
import static io.dunlin.kubernetes.mock.Json.pod;
import static io.dunlin.kubernetes.mock.Json.service;
import static io.dunlin.kubernetes.mock.Json.slice;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.kubernetes.client.ApiFailure;
import io.dunlin.kubernetes.client.Store;
import io.dunlin.kubernetes.mock.Json;
import io.dunlin.kubernetes.objects.ApiObject;
import io.dunlin.kubernetes.objects.LimitException;
import io.dunlin.kubernetes.objects.Port;
import io.dunlin.kubernetes.objects.Resource;
import io.dunlin.kubernetes.objects.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the publisher together with its {@link ClusterState}, on virtual time. */
class ViewPublisherTest {
    private static final List<ApiObject> SERVICES = parse(
            Resource.Kind.SERVICES,
            List.of(service("web", "10.96.0.1"), service(Members.STRICT, "None"), service(Members.PERMISSIVE, "None")));
    private static final List<ApiObject> SLICES = parse(
            Resource.Kind.SLICES,
            List.of(
                    slice("web-1", "web", HTTP, pod("a", "10.1.0.1")),
                    slice("members-1", Members.PERMISSIVE, "", pod("a", "10.1.0.1"))));

    @TempDir
    Path directory;

    private long now;

    /** What one container knows. */
    private final class Container {
        final List<ClusterView> views = new ArrayList<>();
        final ClusterState state = new ClusterState(List.of("shop"), () -> now, () -> {});
        final Store services = state.store(Resource.services("shop"));
        final Store slices = state.store(Resource.slices("shop"));
        Consumer<ClusterView> listener = views::add;
        final ViewPublisher publisher =
                new ViewPublisher(state, "uid-self", file(), view -> listener.accept(view), now);

        Container() {
            publisher.beginSaving();
        }

        Container listed() throws LimitException {
            list(services, SERVICES);
            list(slices, SLICES);
            return this;
        }

        Container offline() {
            fail(services, UNAVAILABLE);
            fail(slices, UNAVAILABLE);
            return this;
        }

        void list(Store store, List<ApiObject> objects) throws LimitException {
            store.beginList();
            for (ApiObject object : objects) {
                store.addToList(object);
            }
            store.finishList();
            publisher.update(now);
        }

        void fail(Store store, ApiFailure.Reason reason) {
            store.failed(new ApiFailure(reason, reason.name()));
            publisher.update(now);
        }

        boolean hasWeb() {
            return publisher.view().service(at("10.96.0.1", 80)).isPresent();
        }

        boolean hasFirstView() throws InterruptedException {
            return publisher.awaitFirstView(Duration.ZERO);
        }
    }

    private Path file() {
        return directory.resolve("view.json");
    }

    private void pass(long seconds) {
        now += SECONDS.toNanos(seconds);
    }

    @Test
    void servicesWaitForTheirSlices() throws Exception {
        var container = new Container();
        container.list(container.services, SERVICES);
        assertThat(container.hasFirstView()).isFalse();
        assertThat(container.views).isEmpty();

        container.fail(container.slices, UNAVAILABLE);
        assertThat(container.hasFirstView()).as("after one failure").isFalse();
        now += ClusterState.FIRST_TIMEOUT.toNanos();
        container.fail(container.slices, UNAVAILABLE);
        assertThat(container.hasFirstView()).isTrue();
        assertThat(container.views).isEmpty();

        container.list(container.slices, SLICES);
        assertThat(container.hasWeb()).isTrue();
        assertThat(container.state.problems()).isEmpty();
        assertThat(container.publisher.problems()).isEmpty();
    }

    @Test
    void theListenerReceivesOnlyChanges() throws Exception {
        var container = new Container().listed().listed();
        assertThat(container.views).hasSize(1);

        container.list(container.services, SERVICES.subList(1, 3));
        assertThat(container.views).hasSize(2);
        assertThat(container.hasWeb()).isFalse();
    }

    @Test
    void anOutageKeepsTheViewEvenInTheMiddleOfAList() throws Exception {
        var container = new Container().listed();
        container.slices.beginList();
        container.slices.addToList(SLICES.getFirst());
        container.offline();
        pass(3600);
        container.offline();

        assertThat(container.views).hasSize(1);
        assertThat(container.state.problems()).contains("UNAVAILABLE");
        assertThat(container.state.staleness()).contains(Duration.ofHours(1));
    }

    @Test
    void thirtySecondsOfRefusalWithdrawTheServicesUntilTheNextList() throws Exception {
        var container = new Container().listed();
        container.fail(container.slices, REFUSED);
        pass(29);
        container.fail(container.slices, REFUSED);
        assertThat(container.hasWeb()).isTrue();

        pass(1);
        container.fail(container.slices, REFUSED);
        assertThat(container.hasWeb()).isFalse();
        assertThat(container.publisher.view().members()).hasSize(1);
        assertThat(new Container().offline().hasWeb()).as("after a restart").isFalse();

        assertThat(container.offline().hasWeb()).isFalse();
        assertThat(container.listed().hasWeb()).isTrue();
    }

    @Test
    void anotherFailureInterruptsARefusal() throws Exception {
        var container = new Container().listed();
        container.fail(container.services, REFUSED);
        pass(20);
        container.fail(container.services, UNAVAILABLE);
        pass(20);
        container.fail(container.services, REFUSED);

        assertThat(container.hasWeb()).isTrue();
    }

    @Test
    void theMemoryLimitCoversAllResourcesAndWithdrawsTheServices() throws Exception {
        var container = new Container().listed();
        int ports = (int) (ApiObject.MAX_TOTAL_BYTES * 6 / 10 / 300);
        var large = new Service(
                "large",
                List.of(),
                List.of(),
                List.of(),
                Collections.nCopies(ports, new Port("p".repeat(228), 1)),
                false,
                0,
                false);
        container.services.put(large);
        container.services.beginList();
        container.services.addToList(large); // It replaces itself, so it fits.

        assertThatThrownBy(() -> container.slices.put(large)).isInstanceOf(LimitException.class);
        assertThatThrownBy(() -> container.slices.addToList(large)).hasMessageContaining("24 MiB");
        container.fail(container.slices, TOO_LARGE);
        assertThat(container.hasWeb()).isFalse();
        assertThat(container.publisher.view().members()).hasSize(1);
    }

    @Test
    void aRestartUsesTheSavedViewOnlyAfterAFailure() throws Exception {
        ClusterView before = new Container().listed().publisher.view();

        var restarted = new Container();
        restarted.publisher.update(now);
        assertThat(restarted.views).isEmpty();
        assertThat(restarted.offline().hasFirstView()).isTrue();
        assertThat(restarted.publisher.view()).isEqualTo(before);
    }

    @Test
    void aListThatSucceededIsNotReplacedBySavedObjects() throws Exception {
        new Container().listed();

        var restarted = new Container();
        restarted.list(restarted.services, List.of());
        restarted.fail(restarted.slices, UNAVAILABLE);
        assertThat(restarted.hasWeb()).isFalse();
        assertThat(restarted.publisher.view().members()).hasSize(1);
    }

    @Test
    void theViewIsSavedAtMostEveryFiveSeconds() throws Exception {
        var container = new Container().listed();
        String first = Files.readString(file());
        pass(2);
        container.services.remove("web");

        assertThat(container.publisher.update(now)).isEqualTo(SECONDS.toNanos(3));
        assertThat(file()).hasContent(first);
        pass(3);
        assertThat(container.publisher.update(now)).isEqualTo(Long.MAX_VALUE);
        assertThat(new Container().offline().hasWeb()).isFalse();
    }

    @Test
    void aDamagedFileIsAProblemUntilItIsReplaced() throws Exception {
        Files.writeString(file(), "{\"version\":2}");
        var container = new Container().offline();
        now += ClusterState.FIRST_TIMEOUT.toNanos();
        container.offline();

        assertThat(container.hasFirstView()).isTrue();
        assertThat(container.publisher.problems())
                .singleElement()
                .asString()
                .contains("cannot read the saved view", "expected version 1");
        assertThat(container.listed().publisher.problems()).isEmpty();
    }

    @Test
    void anUnwritableFileIsAProblemUntilASaveSucceeds() throws IOException {
        Files.delete(directory);
        var container = new Container().listed();
        assertThat(container.hasWeb()).isTrue();
        assertThat(container.publisher.problems()).singleElement().asString().contains("cannot save the view");

        Files.createDirectory(directory);
        pass(5);
        container.publisher.update(now);
        assertThat(container.publisher.problems()).isEmpty();
    }

    @Test
    void aMissingMemberServiceIsAProblem() throws Exception {
        var container = new Container().listed();
        container.services.remove(Members.STRICT);

        assertThat(container.state.problems())
                .singleElement()
                .asString()
                .startsWith("namespace shop has no Service dunlin-strict");
    }

    @Test
    void aListenerThatThrowsIsAProblem() throws Exception {
        var container = new Container();
        container.listener = view -> {
            throw new IllegalStateException("full");
        };

        assertThat(container.listed().hasFirstView()).isTrue();
        assertThat(container.publisher.problems()).singleElement().asString().contains("IllegalStateException: full");
    }

    @Test
    void aServiceWithAStrictPodIsNeverWithdrawn() throws Exception {
        var container = new Container().listed();
        container.slices.put(parse(
                        Resource.Kind.SLICES, List.of(slice("strict-1", Members.STRICT, "", pod("a", "10.1.0.1"))))
                .getFirst());
        container.fail(container.slices, REFUSED);
        pass(30);
        container.fail(container.slices, REFUSED);

        assertThat(container.hasWeb()).isTrue();
    }

    @Test
    void theOtherAddressesOfAStrictPodsServiceAreClaimedEvenAfterARestart() throws Exception {
        var container = new Container();
        container.list(
                container.services,
                parse(
                        Resource.Kind.SERVICES,
                        List.of(
                                Json.object(
                                        "'metadata':{'name':'web'}",
                                        "'spec':{'clusterIPs':['10.96.0.1'],'externalIPs':['192.0.2.1'],'ports':[{'name':'http','port':80}]}",
                                        "'status':{'loadBalancer':{'ingress':[{'ip':'192.0.2.2'},{'ip':'192.0.2.3','ipMode':'Proxy'},{'hostname':'a'}]}}"))));
        container.list(
                container.slices,
                parse(
                        Resource.Kind.SLICES,
                        List.of(
                                slice("by-hand", "web", HTTP, Json.object("'addresses':['10.1.0.1']")),
                                slice("strict-1", Members.STRICT, "", pod("a", "10.1.0.1")))));
        ClusterView view = new Container().offline().publisher.view();

        assertThat(view).isEqualTo(container.publisher.view());
        for (String address : List.of("10.96.0.1", "192.0.2.1", "192.0.2.2", "192.0.2.3")) {
            assertThat(view.strictService(at(address, 80))).contains("web.shop");
            assertThat(view.strictService(at(address, 81))).isEmpty();
            assertThat(view.strictReceiver(ViewBuilderTest.ip(address))).isPresent();
            assertThat(view.service(at(address, 80)).isPresent()).isEqualTo(!address.equals("192.0.2.3"));
        }
    }
}
