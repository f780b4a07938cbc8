package io.dunlin.kubernetes;

import static io.dunlin.kubernetes.ViewBuilderTest.at;
import static io.dunlin.kubernetes.mock.Json.HTTP;
import static io.dunlin.kubernetes.mock.Json.event;
import static io.dunlin.kubernetes.mock.Json.list;
import static io.dunlin.kubernetes.mock.Json.pod;
import static io.dunlin.kubernetes.mock.Json.service;
import static io.dunlin.kubernetes.mock.Json.slice;
import static io.dunlin.kubernetes.mock.MockApiServer.endless;
import static io.dunlin.kubernetes.mock.MockApiServer.ok;
import static io.dunlin.kubernetes.mock.MockApiServer.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.kubernetes.mock.MockApiServer;
import io.dunlin.kubernetes.objects.Resource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ClusterWatchTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    private final Supervisor supervisor = new Supervisor(System::nanoTime, (_, failure) -> failures.add(failure));
    private final BlockingQueue<ClusterView> views = new LinkedBlockingQueue<>();

    private ClusterWatch start(MockApiServer server, String... namespaces) {
        var watch = ClusterWatch.start(
                supervisor,
                server.access(),
                List.of(namespaces),
                "uid-self",
                directory.resolve("view.json"),
                views::add);
        watch.beginSaving();
        return watch;
    }

    private static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("dunlin-kubernetes-"))
                .toList();
    }

    @AfterEach
    void allThreadsEnd() throws InterruptedException {
        for (Thread thread : threads()) {
            assertThat(thread.join(Duration.ofSeconds(15))).as(thread.getName()).isTrue();
        }
    }

    @Test
    void theViewFollowsOneNamespaceWhileAnotherRefuses() throws Exception {
        var events = new LinkedBlockingQueue<String>();
        try (var server = new MockApiServer(directory);
                var watch = start(server, "shop", "bank")) {
            assertThat(watch.awaitFirstView(Duration.ZERO)).isFalse();
            assertThat(watch.hasFirstView()).isFalse();
            assertThat(threads()).hasSize(5).allMatch(Thread::isDaemon);

            String members = service(Members.STRICT, "None") + "," + service(Members.PERMISSIVE, "None");
            server.answer(Resource.services("shop"), ok(list("1", service("web", "10.96.0.1"), members)));
            server.answer(Resource.slices("shop"), ok(list("1")), endless(events));
            server.answer(Resource.services("bank"), status(403));
            server.answer(Resource.slices("bank"), ok(list("1")));
            assertThat(watch.awaitFirstView(LONG)).isTrue();
            assertThat(watch.hasFirstView()).isTrue();
            assertThat(views.remove()).isSameAs(watch.view());
            assertThat(watch.problems()).singleElement().asString().contains("services in namespace bank (403)");

            events.add(event("ADDED", slice("web-1", "web", HTTP, pod("a", "10.1.0.1"))));
            assertThat(views.take().service(at("10.96.0.1", 80)).orElseThrow().backends())
                    .containsExactly(new Backend(at("10.1.0.1", 8080), null));
        }
    }

    @Test
    void theViewFollowsAgainAfterEachThreadHasRunOutOfMemory() throws Exception {
        var events = new LinkedBlockingQueue<String>();
        try (var server = new MockApiServer(directory);
                var watch = start(server, "shop")) {
            List<Loop> loops = supervisor.loops();
            loops.forEach(loop -> loop.inject(new OutOfMemoryError()));
            server.answer(Resource.services("shop"), ok(list("1", service("web", "10.96.0.1"))));
            server.answer(Resource.slices("shop"), ok(list("1")), endless(events));
            for (int i = 0; i < loops.size(); i++) {
                assertThat(failures.take()).isInstanceOf(OutOfMemoryError.class);
            }
            assertThat(watch.awaitFirstView(LONG)).isTrue();
            views.clear();

            events.add(event("ADDED", slice("web-1", "web", HTTP, pod("a", "10.1.0.1"))));
            assertThat(views.take().service(at("10.96.0.1", 80)).orElseThrow().backends())
                    .hasSize(1);
        }
    }

    @Test
    void aMissingFileIsOneProblemAndTheSavedViewServes() throws Exception {
        Files.writeString(
                directory.resolve("view.json"), """
                {"version": 1, "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices": [%s]}
                """.formatted(slice("s", Members.STRICT, "", pod("a", "10.1.0.1"))));
        try (var server = new MockApiServer(directory)) {
            Files.delete(server.access().tokenFile());
            try (var watch = start(server, "shop")) {
                assertThat(watch.awaitFirstView(LONG)).isTrue();
                assertThat(watch.problems()).singleElement().asString().contains("cannot read a token");
                assertThat(watch.view().members()).extracting(Pod::name).containsExactly("a");
            }
        }
    }
}
