package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.AddTemporaryNode;
import io.dunlin.cluster.state.Command.RemoveTemporaryNode;
import io.dunlin.cluster.state.Command.RetireKeys;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.ipam.IpamConfig;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TemporaryNodesTest {
    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.EXTENDED_LEVEL);
    private final ClusterState state = swarm.state;

    private static Command add(String id) {
        return new AddTemporaryNode(Swarm.node(id, Role.WORKER));
    }

    private void comeAndGo(String id) {
        swarm.commit(add(id));
        swarm.commit(new RemoveTemporaryNode(id));
    }

    private boolean isRotationDueIn(long millis) {
        return state.temporaryNodes()
                .isRotationDue(InstantSource.fixed(Instant.ofEpochMilli(state.nowMillis() + millis)));
    }

    @Test
    void aTemporaryNodeIsOnlyEverAWorkerWithoutTasks() {
        new ExtendedSwarm(ClusterState.NODE_KEYS_LEVEL).assertRejected(add("t"), Reason.TOO_NEW, "level 7");

        swarm.commit(new AddTemporaryNode(Swarm.node("t", Role.MANAGER)));
        assertThat(state.isManager("t")).isFalse();
        swarm.assertRejected(new Command.SetRole("t", Role.MANAGER), Reason.NOT_ALLOWED, "is temporary");
        long revision = state.revisions().of(state.node("t").orElseThrow()).index();
        swarm.assertRejected(
                new Command.UpdateNode("t", revision, Role.MANAGER, Availability.ACTIVE, new TreeMap<>()),
                Reason.NOT_ALLOWED,
                "is temporary");
        swarm.commit(new Command.ReportCapacity("t", new NodeCapacity(List.of("program"), Resources.NONE)));
        assertThat(state.capacities().get("t")).extracting(NodeCapacity::kinds).isEqualTo(List.of());

        swarm.commit(new Command.CreateService(ServiceEntry.of("s", "a", "web")
                .publish(List.of(new PublishedPort(PublishedPort.Protocol.TCP, 8080, 80, false)))));
        assertThat(swarm.checkAttach("w1", "a", "ingress-host-of-w1")).isEmpty();
        assertThat(swarm.checkAttach("t", "a", "ingress-host-of-t")).isPresent();
        assertThat(swarm.checkAttach("t", "a", "client")).isPresent();
    }

    @Test
    void aDepartureReleasesTheAddressesAndTheNameButNotTheId() {
        swarm.commit(new Command.CreateNetwork(NetworkEntry.of("open", "open")));
        swarm.commit(add("t"));
        swarm.commit(new Command.Attach("open", "t", "client", List.of()));
        assertThat(state.attached("open")).hasSize(1);
        swarm.assertRejected(new RemoveTemporaryNode("w1"), Reason.NOT_FOUND, "no temporary node");
        assertThat(state.apply(new Request("w1", 1, 1, 0, new RemoveTemporaryNode("t"))))
                .isEqualTo(Permissions.notAManager());

        assertThat(state.apply(new Request("t", 1, 1, 0, new RemoveTemporaryNode("t"))))
                .isEqualTo(Outcome.DONE);
        assertThat(state.attached("open")).isEmpty();
        assertThat(state.node("t")).isEmpty();
        assertThat(state.wasRemoved("t")).isTrue();
        assertThat(swarm.view("w1").removed()).containsExactly("host-of-t");
        swarm.assertRejected(add("t"), Reason.NOT_ALLOWED, "has departed");

        swarm.commit(new Command.AddNode(NodeEntry.of("u", "host-of-t", Role.WORKER, 7, 0), ""));
        assertThat(swarm.view("w1").removed()).isEmpty();
    }

    @Test
    void anArrivalAffectsOtherViewsOnlyIfItReusesADepartedName() {
        assertThat(Views.affected(state, add("t"))).accepts("t").rejects("w1");
        swarm.commit(add("t"));
        assertThat(swarm.view("w1").removed()).isEmpty();
        swarm.commit(new RemoveTemporaryNode("t"));
        assertThat(swarm.view("w1").removed()).containsExactly("host-of-t");
        var namesake = new AddTemporaryNode(NodeEntry.of("u", "host-of-t", Role.WORKER, 7, 0));
        assertThat(Views.affected(state, namesake)).accepts("u", "w1");
    }

    @Test
    void departuresShareOneKeyRotation() {
        comeAndGo("t1");
        swarm.pass(60_000);
        comeAndGo("t2");
        assertThat(state.removals()).isZero();
        assertThat(state.keysDueMillis()).isEqualTo(Long.MAX_VALUE);
        assertThat(isRotationDueIn(9 * 60_000 - 1)).isFalse();
        assertThat(isRotationDueIn(9 * 60_000)).isTrue();

        swarm.commit(new RetireKeys());
        swarm.commit(new RetireKeys());
        assertThat(swarm.view("old").removals()).isOne();
        assertThat(state.keysDueMillis()).isEqualTo(state.nowMillis());

        comeAndGo("t3");
        swarm.commit(new Command.RotateToken(Role.WORKER));
        assertThat(state.removals()).as("a new token locks departed nodes out").isEqualTo(2);

        comeAndGo("t4");
        swarm.commit(add("t5"));
        swarm.commit(new Command.RemoveNode("t5", true));
        assertThat(state.removals()).as("node rm does not wait").isEqualTo(3);
        assertThat(state.temporaryNodes().ids()).isEmpty();
        assertThat(isRotationDueIn(3_600_000)).isFalse();
    }

    @Test
    void theStateStopsGrowingHoweverManyNodesDepart() {
        var plain = new Swarm(IpamConfig.defaults());
        plain.ask(new Command.RaiseLevel(ClusterState.EXTENDED_LEVEL));
        plain.ask(new Command.AddNode(Swarm.node("w", Role.WORKER), ""));
        plain.ask(new Command.RemoveNode("w", false));
        var sizes = new int[2];
        for (int i = 0; i < 2 * TemporaryNodes.MAX_DEPARTED; i++) {
            String id = "t" + (10_000 + i);
            assertThat(plain.ask(add(id))).isEqualTo(Outcome.DONE);
            assertThat(plain.ask(new RemoveTemporaryNode(id))).isEqualTo(Outcome.DONE);
            if ((i + 1) % TemporaryNodes.MAX_DEPARTED == 0) {
                sizes[i / TemporaryNodes.MAX_DEPARTED] = plain.state.toBytes().length;
            }
        }
        assertThat(sizes[1]).isEqualTo(sizes[0]);
        assertThat(plain.state.removed()).hasSize(33).contains("host-of-w");
    }

    @Test
    void theTableMatchesTheGoldenBytes() {
        comeAndGo("x");
        swarm.commit(add("t"));
        assertThat(HexFormat.of().formatHex(state.toBytes()))
                .endsWith("00000001" + "0000000174" + "00000001" + "0000000178" + "00000009686f73742d6f662d78"
                        + "00000000" + "%016x".formatted(1_800_000_600_000L));
    }
}
