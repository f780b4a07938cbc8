package io.dunlin.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.Profile;
import io.dunlin.lb.Strategy;
import io.dunlin.node.MemoryCluster;
import io.dunlin.node.ServiceMember;
import io.dunlin.node.ServiceMember.State;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the view of a service's members, and the settings of a member, with overlays in memory. */
@Timeout(120)
class OverlayMembersTest {
    private final MemoryCluster cluster = MemoryCluster.start();
    private final BlockingQueue<List<ServiceMember>> lists = new LinkedBlockingQueue<>();

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private Overlay.Builder program(String name) {
        return Overlay.named(name).inMemory(cluster);
    }

    /** Returns the only member of the next list in which it matches. */
    private ServiceMember await(Predicate<ServiceMember> matches) throws InterruptedException {
        while (true) {
            List<ServiceMember> members = lists.take();
            if (members.size() == 1 && matches.test(members.getFirst())) {
                return members.getFirst();
            }
        }
    }

    @Test
    void aListenerFollowsAMemberThroughItsLife() throws Exception {
        Overlay client = program("client").start();
        client.watchMembers("KV", lists::add);
        assertThat(lists.take()).isEmpty();

        var isReady = new AtomicBoolean();
        Overlay replica = program("kv-0")
                .service("kv")
                .weight(3)
                .label("zone", "east")
                .metadata("shards", "1,2")
                .readyWhen(isReady::get)
                .start();
        ServiceMember first = lists.take().getFirst();
        assertThat(first.state()).isEqualTo(State.STARTING);
        assertThat(first.metadata()).isEqualTo(Map.of("shards", "1,2"));
        assertThat(first.labels()).isEqualTo(Map.of("zone", "east"));
        assertThat(first.weight()).isEqualTo(3);
        assertThat(first.address()).isEqualTo(replica.address());
        assertThat(first.address().getHostName()).isEqualTo("kv-0");
        assertThat(replica.members("kv")).as("the member's own view").containsExactly(first);

        isReady.set(true);
        await(ServiceMember::isReady);
        for (int i = 0; i <= 1000; i++) {
            replica.setMetadata(Map.of("count", String.valueOf(i)));
        }
        assertThat(replica.members("kv").getFirst().metadata()).isEqualTo(Map.of("count", "1000"));
        ServiceMember last = await(member -> member.metadata().equals(Map.of("count", "1000")));
        assertThat(client.members("kv")).containsExactly(last);

        isReady.set(false);
        await(member -> member.state() == State.UNREADY);
        replica.drain();
        await(member -> member.state() == State.DRAINING);
        replica.close();
        assertThat(lists.take()).isEmpty();
        assertThatIllegalStateException()
                .isThrownBy(() -> replica.setMetadata(Map.of()))
                .withMessageContaining("closed");
    }

    @Test
    @Tag("slow")
    void aKilledMemberIsUnreachableUntilItsNextRun() throws Exception {
        program("client").start().watchMembers("kv", lists::add);
        Overlay killed = program("kv-0").service("kv").metadata("run", "first").start();
        long run = await(ServiceMember::isReady).runId();

        cluster.kill("kv-0");
        assertThat(lists.take())
                .singleElement()
                .extracting(ServiceMember::state)
                .isEqualTo(State.UNREACHABLE);
        assertThat(killed.health().isLive()).isFalse();
        killed.close();
        assertThatIllegalStateException().isThrownBy(() -> cluster.kill("kv-0"));

        program("kv-0").service("kv").readyWhen(() -> false).start();
        ServiceMember next = await(member -> member.state() != State.UNREACHABLE);
        assertThat(next.state()).isEqualTo(State.STARTING);
        assertThat(next.runId()).isNotEqualTo(run);
        assertThat(next.metadata()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aCutLinkAffectsOnlyItsTwoEnds() throws Exception {
        Overlay server = program("server").start();
        Overlay near = program("near").start();
        Overlay far = program("far").start();
        try (var listener = server.serverSocketFactory().createServerSocket(80);
                var cut = far.socketFactory().createSocket("server", 80);
                var accepted = listener.accept()) {
            cluster.cutLink("server", "far");
            cut.getOutputStream().write(42);
            near.socketFactory().createSocket("server", 80).close();
            accepted.setSoTimeout(100);
            assertThatThrownBy(accepted.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);

            cluster.restoreLink("far", "server");
            accepted.setSoTimeout(0);
            assertThat(accepted.getInputStream().read()).isEqualTo(42);
        }
    }

    @Test
    @Tag("slow")
    void aStrategyTakesEffectOrIsRefusedAndOutlivesTheMemberThatSetIt() throws Exception {
        Overlay first =
                program("kv-0").service("kv").strategy(Strategy.LEAST_FLOWS).start();
        assertThatIllegalArgumentException()
                .isThrownBy(program("kv-1").service("kv").strategy(Strategy.ROUND_ROBIN)::start)
                .withMessageContainingAll(Strategy.LEAST_FLOWS.text(), Strategy.ROUND_ROBIN.text());

        Overlay second = program("kv-2").service("kv").start();
        second.watchMembers("kv", lists::add);
        first.close();
        await(member -> member.name().equals("kv-2"));
        assertThat(second.network().services().status("kv").orElseThrow().spec().strategy())
                .isEqualTo(Strategy.LEAST_FLOWS);
        assertThat(second.network().services().own("kv")).isPresent();
    }

    @Test
    void settingsThatCannotTakeEffectAreRefused() throws IOException {
        for (Overlay.Builder refused : List.of(
                program("a").weight(2),
                program("a").strategy(Strategy.ROUND_ROBIN),
                program("a").metadata("shards", "1"),
                program("a").join("127.0.0.1"),
                program("a").nodeConfig(config -> config.dataPath("127.0.0.1")),
                program("a").nodeConfig(config -> config.join("127.0.0.1:1")).gossipProfile(Profile.wan()))) {
            assertThatIllegalArgumentException().isThrownBy(refused::start);
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> program("a").metadata("shards", "1".repeat(256)))
                .withMessage("the value of metadata \"shards\" has 256 bytes: expected at most 255");

        Overlay plain = program("a").gossipProfile(Profile.wan()).start();
        assertThat(plain.node().config().gossip()).extracting("profile").isEqualTo(Profile.wan());
        assertThatIllegalStateException().isThrownBy(() -> plain.setMetadata(Map.of("shards", "1")));
    }
}
