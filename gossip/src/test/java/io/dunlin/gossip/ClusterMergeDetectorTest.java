package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the detection of merging clusters, on virtual time. */
class ClusterMergeDetectorTest {
    private static final Duration A_MINUTE = Duration.ofMinutes(1);

    private final SimulatedCluster cluster = new SimulatedCluster(1, SimulatedCluster.Options.of(Profile.lan()));
    private final List<String> strangers = new ArrayList<>();
    private final ClusterMergeDetector watch;

    ClusterMergeDetectorTest() {
        cluster.startFormed(2);
        SimulatedCluster.Node self = cluster.node(0);
        watch = new ClusterMergeDetector(self.host, self.protocol.table(), new Observer() {
            @Override
            public void merged(List<Member> members) {
                members.forEach(member -> strangers.add(member.name()));
            }
        });
    }

    private static List<NodeState> cluster(String... names) {
        return Stream.of(names)
                .map(name -> new NodeState(
                        name,
                        SimulatedNetwork.address(77),
                        Bytes.EMPTY,
                        1,
                        State.ALIVE,
                        ProtocolConfig.DEFAULT_VERSIONS))
                .toList();
    }

    @Test
    void singleOrOverlappingJoinIsNotAMerge() {
        cluster.pass(A_MINUTE);
        watch.inspect(cluster("new"));
        watch.inspect(cluster("b1", SimulatedCluster.name(1)));
        assertThat(strangers).isEmpty();
    }

    @Test
    void mergeIsReportedOnceAMinute() {
        cluster.pass(A_MINUTE);
        watch.inspect(cluster("b1", "b2"));
        watch.inspect(cluster("c1", "c2"));
        assertThat(strangers).containsExactly("b1", "b2");
        cluster.pass(A_MINUTE);
        watch.inspect(cluster("c1", "c2", "c3", "c4"));
        assertThat(strangers).containsExactly("b1", "b2", "c1", "c2", "c3");
    }

    @Test
    void mergesDuringStartupAreNotReported() {
        watch.inspect(cluster("b1", "b2"));
        assertThat(strangers).isEmpty();
    }
}
