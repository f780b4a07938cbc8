package io.dunlin.node.state.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.hooks.NonBlocking.FirstRow;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.node.background.Limits;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClusterMemberTest {
    private static final IpAddress ADDRESS = IpAddress.parse("10.0.0.2");
    private static final GossipConfig CONFIG =
            GossipConfig.named("n").listen("127.0.0.1:0").profile(Profile.local());
    private static final NodeRecord SELF = new NodeRecord(4789, List.of(IpAddress.parse("127.0.0.1")), 1, null, null);

    @Test
    void aFullMemberTableIsAProblem() {
        var clock = new AtomicLong();
        var limits = new Limits(() -> TimeUnit.SECONDS.toNanos(clock.get()));
        var listener = new MemberListener(
                _ -> new FirstRow("", "", new byte[0]), _ -> {}, new AtomicInteger(), limits, Supervisor.standalone());
        for (; clock.get() <= 30; clock.incrementAndGet()) {
            listener.memberRefused(32_768);
        }
        assertThat(limits.problems()).singleElement().asString().contains("gossip members", "32768");
    }

    /** Peers would report a restarted node whose generation is still empty as having left. */
    @Test
    void theNodeRowExistsAsSoonAsGossipRuns() throws IOException {
        ClusterMember.Starter starter = (config, listener) -> {
            Gossip gossip = Gossip.start(config, listener);
            assertThat(gossip.tables().table(NodeRecord.TABLE).rows()).hasSize(1);
            return gossip;
        };
        ClusterMember.start(
                        starter,
                        CONFIG,
                        SELF,
                        new NodeRecordSigner(PeerAuthenticator.NONE),
                        _ -> {},
                        _ -> {},
                        Supervisor.standalone(),
                        Limits.unreported())
                .close();
    }

    /** A member is also notified of its own rows, starting with the node row. */
    @Test
    void aBatchThatFailsIsDeliveredAgain() throws IOException, InterruptedException {
        var batches = new LinkedBlockingQueue<List<ClusterMember.Update>>();
        var hasFailed = new AtomicBoolean();
        try (var member = ClusterMember.start(
                Gossip::start,
                CONFIG,
                SELF,
                new NodeRecordSigner(PeerAuthenticator.NONE),
                batch -> {
                    batches.add(List.copyOf(batch));
                    if (!hasFailed.getAndSet(true)) {
                        throw new IllegalStateException("simulated bug");
                    }
                },
                message -> {},
                Supervisor.standalone(),
                Limits.unreported())) {
            List<ClusterMember.Update> failed = batches.poll(30, TimeUnit.SECONDS);
            assertThat(batches.poll(30, TimeUnit.SECONDS)).isNotEmpty().isEqualTo(failed);
            member.announce("web", new EndpointRecord(new Vni(4096), 0, List.of(ADDRESS)));
            assertThat(batches.poll(30, TimeUnit.SECONDS)).isNotEmpty().isNotEqualTo(failed);
        }
    }
}
