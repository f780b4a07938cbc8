package io.dunlin.grpc;

import static io.dunlin.grpc.Program.PORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.MemoryCluster;
import io.dunlin.node.ServiceMember;
import io.dunlin.overlay.Overlay;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs gRPC's own client and server between overlays in memory. */
@Timeout(120)
class OverlayGrpcTest {
    private static final CallOptions PATIENT = CallOptions.DEFAULT.withWaitForReady();

    private final MemoryCluster cluster = MemoryCluster.start();
    private final List<Program> programs = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        channels.forEach(ManagedChannel::shutdownNow);
        programs.forEach(program -> program.server.shutdownNow());
        programs.forEach(program -> program.grpc.close());
        cluster.close();
    }

    private Program start(Overlay.Builder settings) throws IOException {
        programs.add(new Program(settings.inMemory(cluster)));
        return programs.getLast();
    }

    private static Overlay.Builder replica(String name) {
        return Overlay.named(name).service("kv");
    }

    private Channel open(NettyChannelBuilder builder) {
        channels.add(builder.build());
        return channels.getLast();
    }

    private static void awaitConnected(Channel channel, String... names) {
        for (String name : names) {
            assertThat(callOnly(channel, member -> member.name().equals(name))).isEqualTo(name);
        }
    }

    private static String callOnly(Channel channel, Predicate<ServiceMember> matches) {
        return Program.call(channel, PATIENT.withOption(OverlayGrpc.ONLY, matches));
    }

    private static Map<String, Integer> count(Channel channel, int calls) {
        var answers = new TreeMap<String, Integer>();
        for (int i = 0; i < calls; i++) {
            answers.merge(Program.call(channel, CallOptions.DEFAULT), 1, Integer::sum);
        }
        return answers;
    }

    @Test
    void callsAreBalancedByWeightByLabelByMetadataOrByName() throws Exception {
        Program client = start(Overlay.named("client").label("zone", "east"));
        Channel all = open(client.grpc.channel("kv", PORT));
        assertThatThrownBy(() -> count(all, 1)).hasMessage("UNAVAILABLE: service kv has no ready member");

        Program east = start(replica("kv-0").label("zone", "east"));
        Program west = start(replica("kv-1").label("zone", "west").weight(2));
        Channel near = open(client.grpc.channelPreferring("zone", "kv", PORT));
        Channel one = open(client.grpc.channelToMember("kv-0", "kv", PORT));
        awaitConnected(all, "kv-0", "kv-1");
        awaitConnected(near, "kv-0", "kv-1");
        awaitConnected(one, "kv-0");
        assertThat(count(all, 30)).isEqualTo(Map.of("kv-0", 10, "kv-1", 20));
        assertThat(count(near, 6)).isEqualTo(Map.of("kv-0", 6));
        assertThat(east.callers).containsExactlyInAnyOrder("interceptor client", "handler client");
        assertThat(OverlayGrpc.caller()).isEmpty();

        Predicate<ServiceMember> hasShard = member -> member.metadata().containsKey("shard");
        assertThatThrownBy(() -> Program.call(all, CallOptions.DEFAULT.withOption(OverlayGrpc.ONLY, hasShard)))
                .hasMessageContaining("no ready member that matches");
        west.overlay.setMetadata(Map.of("shard", "7"));
        assertThat(callOnly(all, hasShard)).isEqualTo("kv-1");

        east.overlay.drain();
        west.overlay.setMetadata(Map.of("after", "drain"));
        callOnly(near, member -> member.metadata().containsKey("after"));
        assertThat(count(near, 6)).isEqualTo(Map.of("kv-1", 6));
        assertThat(count(one, 6)).isEqualTo(Map.of("kv-0", 6));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.grpc.channelPreferring("rack", "kv", PORT))
                .withMessageContainingAll("rack", "[zone]");
        assertThatIllegalArgumentException().isThrownBy(() -> client.grpc.channel("k v", PORT));
        assertThatIllegalArgumentException().isThrownBy(() -> client.grpc.channel("kv", 0));
    }

    @Test
    @Tag("slow")
    void aRollingRestartFailsNoCallAndAFailedMemberGetsNone() throws Exception {
        String[] names = {"kv-0", "kv-1", "kv-2"};
        Program client = start(Overlay.named("client"));
        var replicas = new ArrayList<Program>();
        for (String name : names) {
            replicas.add(start(replica(name)));
        }
        Channel channel = open(client.grpc.channel("kv", PORT));
        Channel first = open(client.grpc.channelToMember("kv-0", "kv", PORT));
        awaitConnected(channel, names);
        awaitConnected(first, "kv-0");
        assertThat(count(channel, 30)).isEqualTo(Map.of("kv-0", 10, "kv-1", 10, "kv-2", 10));

        var isRestarting = new AtomicBoolean(true);
        var load = CompletableFuture.runAsync(
                () -> {
                    while (isRestarting.get()) {
                        count(channel, 1);
                    }
                },
                task -> new Thread(task).start());
        try {
            for (int i = 0; i < names.length; i++) {
                replicas.get(i).stop();
                start(replica(names[i]));
                awaitConnected(channel, names[i]);
            }
        } finally {
            isRestarting.set(false);
        }
        load.join();
        awaitConnected(first, "kv-0");

        var failed = new CompletableFuture<Boolean>();
        try (var _ = client.overlay.watchMembers("kv", members -> {
            if (members.getLast().state() == ServiceMember.State.UNREACHABLE) {
                failed.complete(true);
            }
        })) {
            cluster.cutOff("kv-2");
            failed.get(60, TimeUnit.SECONDS);
        }
        // The channel has its own subscription. Once it has seen a later change, it has seen the failure.
        programs.get(programs.size() - 2).overlay.setMetadata(Map.of("after", "failure"));
        callOnly(channel, member -> member.metadata().containsKey("after"));
        assertThat(count(channel, 20)).isEqualTo(Map.of("kv-0", 10, "kv-1", 10));
    }
}
