package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.NodeConfig;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Swarm#watch}. */
class SwarmWatchTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final class Events implements Consumer<SwarmEvent> {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @Override
        public void accept(SwarmEvent event) {
            seen.add(event.type() + " " + event.action() + " " + event.name()
                    + (event.attributes().isEmpty() ? "" : " " + new TreeMap<>(event.attributes())));
        }

        void expect(String... parts) {
            await(
                    seen::toString,
                    () -> seen.stream().anyMatch(each -> List.of(parts).stream().allMatch(each::contains)));
        }
    }

    @Test
    void changesArriveInCommitOrderWithWhatTheyChanged() throws IOException {
        try (var memory = MemorySwarm.start()) {
            Swarm swarm = memory.manager("h1").swarm();
            swarm.createNetwork(SwarmNetworkSpec.named("before"));
            var events = new Events();
            SwarmWatch watch = swarm.watch(events);

            swarm.createNetwork(SwarmNetworkSpec.named("backend"));
            swarm.createSecret("password", new byte[] {1});
            swarm.createConfig("page", new byte[] {1}, Map.of());
            swarm.createService(ServiceDefinition.of(ServiceSpec.named("web"))
                    .network("backend")
                    .tasks(TaskSpec.image("a"))
                    .replicas(Replicas.of(1)));
            swarm.updateService(null, "web", web -> web.replicas(Replicas.of(0)));
            swarm.updateService(null, "web", web -> web.label("a", "b"));
            swarm.updateService(null, "web", web -> web.tasks(TaskSpec.image("b")));
            events.expect("updatestate.new=completed");
            swarm.setAvailability("h1", Availability.DRAIN);
            swarm.removeService(null, "web");
            swarm.removeConfig("page");
            swarm.removeSecret("password");
            swarm.removeNetwork("backend", true);
            watch.close();
            swarm.removeNetwork("before", true);

            assertThat(watch.ended()).succeedsWithin(TIMEOUT);
            assertThat(events.seen)
                    .containsExactly(
                            "NETWORK CREATE backend",
                            "SECRET CREATE password",
                            "CONFIG CREATE page",
                            "SERVICE CREATE web",
                            "SERVICE UPDATE web {replicas.new=0, replicas.old=1}",
                            "SERVICE UPDATE web",
                            "SERVICE UPDATE web {image.new=b, image.old=a, updatestate.new=updating}",
                            "SERVICE UPDATE web {updatestate.new=completed, updatestate.old=updating}",
                            "NODE UPDATE h1 {availability.new=drain, availability.old=active}",
                            "SERVICE REMOVE web",
                            "CONFIG REMOVE page",
                            "SECRET REMOVE password",
                            "NETWORK REMOVE backend");
        }
    }

    @Tag("slow")
    @Test
    void aNodeIsReportedAsItJoinsFailsAndIsRemoved() throws IOException {
        var events = new Events();
        SwarmWatch watch;
        try (var memory = MemorySwarm.start()) {
            Swarm swarm = memory.manager("h1").swarm();
            watch = swarm.watch(events);
            memory.worker("h2");
            events.expect("NODE UPDATE h2 {state.new=ready, state.old=unknown}");
            memory.cutOff("h2");
            events.expect("NODE UPDATE h2 {state.new=down, state.old=ready}");
            swarm.remove("h2", true);
        }
        assertThat(watch.ended()).succeedsWithin(TIMEOUT);
        assertThat(events.seen).startsWith("NODE CREATE h2").endsWith("NODE REMOVE h2");
    }

    @Test
    void aStalledListenerDelaysNoCommitAndLearnsThatItHasFallenBehind() throws IOException {
        try (var memory = MemorySwarm.start()) {
            Swarm swarm = memory.manager("h1").swarm();
            var release = new CompletableFuture<Void>();
            var delivered = new AtomicInteger();
            SwarmWatch watch = swarm.watch(_ -> {
                release.join();
                delivered.incrementAndGet();
            });
            for (int i = 0; i < SwarmWatch.MAX_BACKLOG + 10; i++) {
                swarm.setLabels("h1", Map.of("round", Integer.toString(i)));
            }
            release.complete(null);

            assertThat(watch.ended()).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("events behind");
            assertThat(delivered.get()).isBetween(SwarmWatch.MAX_BACKLOG, SwarmWatch.MAX_BACKLOG + 1);
        }
    }

    @Test
    void anExceptionOfTheListenerEndsOnlyItsOwnWatch() throws IOException {
        try (var memory = MemorySwarm.start()) {
            Swarm swarm = memory.manager("h1").swarm();
            var events = new Events();
            SwarmWatch broken = swarm.watch(_ -> {
                throw new StackOverflowError();
            });
            var _ = swarm.watch(events);
            swarm.createSecret("one", new byte[] {1});
            assertThat(broken.ended())
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withRootCauseInstanceOf(StackOverflowError.class);
            swarm.createSecret("two", new byte[] {1});
            events.expect("SECRET CREATE two");
        }
    }

    @Tag("slow")
    @Test
    void neitherAPromotedNorARestartedManagerReportsThePast(@TempDir Path directory) throws IOException {
        try (SwarmNode first = SwarmNode.init(config(directory, 1))) {
            first.swarm().createSecret("past", new byte[] {1});
        }
        var restarted = new Events();
        var promoted = new Events();
        try (SwarmNode first = SwarmNode.resume(config(directory, 1)).orElseThrow()) {
            var _ = first.swarm().watch(restarted);
            try (SwarmNode second =
                    SwarmNode.join(config(directory, 2), first.joinToken(SwarmRole.WORKER), "127.0.143.1")) {
                var _ = second.swarm().watch(promoted);
                first.swarm().setRole("host2", SwarmRole.MANAGER);
                restarted.expect("NODE UPDATE", "role.new=manager");
                var round = new AtomicInteger();
                // The watch notices the promotion at its next poll, so changes are made until one of them arrives.
                await(promoted.seen::toString, () -> {
                    createSecret(first.swarm(), "new" + round.incrementAndGet());
                    return promoted.seen.stream().anyMatch(each -> each.startsWith("SECRET CREATE new"));
                });
            }
        }
        assertThat(restarted.seen).noneMatch(each -> each.contains("past"));
        assertThat(promoted.seen).noneMatch(each -> each.contains("past") || each.startsWith("NODE CREATE"));
    }

    private static void createSecret(Swarm swarm, String name) {
        try {
            swarm.createSecret(name, new byte[] {1});
        } catch (IOException _) {
            // There is no quorum while the second manager starts. The caller tries again.
        }
    }

    private static SwarmConfig config(Path directory, int host) {
        String address = "127.0.143." + host;
        return SwarmConfig.of(
                        NodeConfig.named("host" + host)
                                .dataPath(address)
                                .underlayMtu(1500)
                                .socket(NodeConfig.SocketKind.PORTABLE),
                        directory.resolve("host" + host))
                .listen(address);
    }
}
