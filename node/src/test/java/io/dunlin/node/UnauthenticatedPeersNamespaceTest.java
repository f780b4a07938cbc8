package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.Member;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An unauthenticated peer holds streams open to a node of an encrypted cluster. The node runs in a separate process
 * with a small heap.
 * <pre>
 *   w1 [10.0.0.2]              w2 [10.0.0.3]
 *      |  TUN                     |  TUN
 *   h1 node a, 192.168.39.1 --- h2 node b and the member "watch", 192.168.39.2 --- h3 attackers, 192.168.39.3
 * </pre>
 */
@Tag("slow")
class UnauthenticatedPeersNamespaceTest {
    private static final int SECONDS = LongTests.either(6, 60);
    private static final int STREAMS = 64;
    private static final int PACKETS_PER_SECOND = 250;
    private static final int VNI = 0x123456;
    private static final InetSocketAddress ATTACKED = new InetSocketAddress("192.168.39.1", GossipConfig.DEFAULT_PORT);

    @TempDir
    private Path directory;

    private final Queue<String> failed = new ConcurrentLinkedQueue<>();
    private Hosts hosts;
    private EncryptedNodeProcess a;
    private Gossip watch;
    private List<NumberedStream> streams = List.of();

    @BeforeEach
    void start() throws Exception {
        Hosts.assumePossible();
        hosts = new Hosts(1500);
        NamespaceLab lab = hosts.lab()
                .host("h1", "192.168.39.1/24")
                .host("h2", "192.168.39.2/24")
                .host("h3", "192.168.39.3/24")
                .namespace("w1");
        Path ring = directory.resolve("ring-of-a");
        a = EncryptedNodeProcess.start(lab, "h1", "a", "192.168.39.1", "", ring, "w1", "10.0.0.2", VNI);
        OverlayNode b = hosts.start("h2", FastKeys.node("b", "192.168.39.2", "192.168.39.1", null));
        hosts.attach(
                b.network(NetworkSpec.named("secret")
                        .vni(VNI)
                        .subnet("10.0.0.0/24")
                        .encrypted()),
                "w2",
                "10.0.0.3");
        watch = NetworkNamespace.of(lab.path("h2"))
                .call(() -> Gossip.start(watching(), new GossipListener() {
                    @Override
                    public void failed(Member member) {
                        failed.add(member.name());
                    }
                }));
        streams = List.of(
                NumberedStream.start(lab, "w1", "w2", "10.0.0.3", 5100, PACKETS_PER_SECOND),
                NumberedStream.start(lab, "w2", "w1", "10.0.0.2", 5101, PACKETS_PER_SECOND));
    }

    private static GossipConfig watching() {
        return GossipConfig.named("watch")
                .listen("192.168.39.2:7947")
                .join("192.168.39.1")
                .profile(Profile.local())
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
    }

    @AfterEach
    void tearDown() throws Exception {
        streams.forEach(NumberedStream::close);
        if (watch != null) {
            watch.close();
        }
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void incompleteUnauthenticatedMessagesCostNoPacketsNoMembersAndLittleMemory() throws Exception {
        for (NumberedStream stream : streams) {
            stream.awaitNext();
        }
        EncryptedNodeProcess.Heap quiet = a.heap();
        long maxGrowth = 0;
        int exchanges = 0;
        int late = 0;
        long begin = System.nanoTime();
        int opened;
        try (var strangers = UnauthenticatedClients.start(hosts.lab(), "h3", ATTACKED, STREAMS)) {
            // On a busy machine a push/pull may time out, but one must eventually succeed.
            while (exchanges == 0 || System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(SECONDS)) {
                streams.get((exchanges + late) % 2).awaitNext();
                maxGrowth = Math.max(maxGrowth, a.heap().used() - quiet.used());
                Gossip.Joined joined = watch.join(List.of(HostPort.parse("192.168.39.1", GossipConfig.DEFAULT_PORT)))
                        .get(20, TimeUnit.SECONDS);
                if (joined.errors().isEmpty()) {
                    exchanges++;
                } else {
                    late++;
                }
            }
            opened = strangers.opened();
        }
        for (NumberedStream stream : streams) {
            stream.stop();
        }
        System.out.printf(
                "%d concurrent unauthenticated streams for %d s, %d in total: heap grew by %d KiB of %d, packets sent %s, push/pulls %d, late %d%n",
                STREAMS,
                SECONDS,
                opened,
                maxGrowth >> 10,
                quiet.max() >> 10,
                streams.stream().map(NumberedStream::sent).toList(),
                exchanges,
                late);

        assertThat(opened).isGreaterThanOrEqualTo(STREAMS);
        // The buffers may take a twentieth of the heap, and G1 doubles that by rounding large arrays up to regions.
        assertThat(maxGrowth).isLessThan(quiet.max() / 8);
        assertThat(failed).isEmpty();
        for (NumberedStream stream : streams) {
            assertThat(Arrays.stream(stream.lostNanos()).filter(sent -> sent >= begin))
                    .as("%s: send times of lost packets", stream.name())
                    .isEmpty();
        }
    }
}
