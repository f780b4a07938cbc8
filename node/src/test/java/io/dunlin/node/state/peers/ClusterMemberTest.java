package io.dunlin.node.state.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.node.background.Limits;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ClusterMemberTest {
    private static final IpAddress ADDRESS = IpAddress.parse("10.0.0.2");

    @Test
    void aFullMemberTableIsAProblem() {
        var clock = new AtomicLong();
        var limits = new Limits(() -> TimeUnit.SECONDS.toNanos(clock.get()));
        var listener = new MemberListener(_ -> {}, new AtomicInteger(), limits, Supervisor.standalone());
        for (; clock.get() <= 30; clock.incrementAndGet()) {
            listener.memberRefused(32_768);
        }
        assertThat(limits.problems()).singleElement().asString().contains("gossip members", "32768");
    }

    /** A member is also notified of its own rows, starting with the node row. */
    @Test
    void keepsProcessingAfterAFailedBatch() throws IOException, InterruptedException {
        var wrong = new CountDownLatch(1);
        var poison = new AtomicReference<ClusterMember.Update>();
        var heard = new CountDownLatch(1);
        var config = GossipConfig.named("n").listen("127.0.0.1:0").profile(Profile.local());
        var self = new NodeRecord(4789, List.of(IpAddress.parse("127.0.0.1")));
        try (var member = ClusterMember.start(
                Gossip::start,
                config,
                self,
                new NodeRecordSigner(PeerAuthenticator.NONE),
                batch -> {
                    if (wrong.getCount() > 0) {
                        poison.set(batch.getFirst());
                    }
                    if (batch.contains(poison.get())) {
                        wrong.countDown();
                        throw new IllegalStateException("a batch that goes wrong");
                    }
                    heard.countDown();
                },
                message -> {},
                Supervisor.standalone(),
                Limits.unreported())) {
            assertThat(wrong.await(30, TimeUnit.SECONDS)).isTrue();
            member.announce("web", new EndpointRecord(new Vni(4096), 0, List.of(ADDRESS)));
            assertThat(heard.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }
}
