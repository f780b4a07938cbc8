package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddTemporaryNode;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that access rules and multicast never meet a node of version 0.2.0. */
class FeatureGateTest {
    private static final NodeEntry LATE = NodeEntry.of("late", "late", Role.WORKER, ClusterState.SECRETS_LEVEL, 0);
    private static final ServiceEntry OPEN = ServiceEntry.of("s", "a", "db");
    private static final ServiceEntry GUARDED = OPEN.settings(new TreeMap<>(Map.of(ServiceKeys.ALLOW_FROM, "api")));
    private static final NetworkEntry MULTICAST = NetworkEntry.of("m", "cast").multicast();

    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.EXTENDED_LEVEL);

    private static UpdateService updateTo(ServiceEntry service) {
        return new UpdateService(service.id(), List.of(), service.settings());
    }

    @Test
    void rulesAreRefusedUntilEveryNodeIsUpgraded() {
        swarm.assertRejected(new CreateService(GUARDED), Reason.TOO_NEW, "upgrade or remove \"old\"");
        swarm.commit(new CreateService(OPEN));
        swarm.assertRejected(updateTo(GUARDED), Reason.TOO_NEW, "upgrade or remove \"old\"");

        swarm.commit(new SetLevel("old", ClusterState.EXTENDED_LEVEL));
        swarm.commit(updateTo(GUARDED));

        assertThat(swarm.service("s").hasRules()).isTrue();
    }

    @Test
    void anAutomaticRollbackCannotRestoreRulesThatANodeWouldIgnore() {
        swarm.commit(new CreateService(OPEN));

        swarm.commit(new PlanTasks(0, List.of(), List.of(), new TreeMap<>(), List.of(updateTo(GUARDED))));

        assertThat(swarm.service("s").hasRules()).isFalse();
    }

    @Test
    void olderNodesAreKeptOutWhileAServiceHasRules() {
        swarm.commit(new SetLevel("old", ClusterState.EXTENDED_LEVEL));
        swarm.commit(new CreateService(GUARDED));

        for (Command command : List.of(new AddNode(LATE, ""), new AddTemporaryNode(LATE), new SetLevel("w1", 5))) {
            swarm.assertRejected(command, Reason.TOO_NEW, "the access rules of service db");
        }

        swarm.commit(updateTo(OPEN));
        swarm.commit(new AddNode(LATE, ""));
    }

    @Test
    void multicastNeedsEveryNodeToSupportIt() {
        swarm.assertRejected(new CreateNetwork(MULTICAST), Reason.TOO_NEW, "upgrade or remove \"old\"");
        swarm.commit(new SetLevel("old", ClusterState.EXTENDED_LEVEL));
        swarm.commit(new CreateNetwork(MULTICAST));

        assertThat(ClusterState.read(swarm.state.toBytes())
                        .network("cast")
                        .orElseThrow()
                        .hasMulticast())
                .isTrue();
        swarm.assertRejected(new AddNode(LATE, ""), Reason.TOO_NEW, "multicast in network cast");
        swarm.commit(new RemoveNetwork("m", false));
        swarm.commit(new AddNode(LATE, ""));
    }

    @Test
    void bothFeaturesNeedTheExtendedFormat() {
        assertThat(List.of(new CreateService(GUARDED), updateTo(GUARDED), new CreateNetwork(MULTICAST)))
                .allMatch(command -> command.minLevel() == ClusterState.EXTENDED_LEVEL);
    }

    @Test
    void multicastIsOneBitOfANetworksEncodingAndUnknownBitsAreRejected() {
        byte[] plain = NetworkEntry.of("m", "cast").toBytes();
        byte[] bytes = MULTICAST.toBytes();
        int flags = Arrays.mismatch(plain, bytes);

        assertThat(bytes).hasSameSizeAs(plain);
        assertThat(NetworkEntry.read(new ByteReader(bytes))).isEqualTo(MULTICAST);
        bytes[flags] = 8;
        assertThatThrownBy(() -> NetworkEntry.read(new ByteReader(bytes))).isInstanceOf(MalformedBytesException.class);
    }
}
