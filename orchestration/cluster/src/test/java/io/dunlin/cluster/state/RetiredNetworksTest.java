package io.dunlin.cluster.state;

import static io.dunlin.cluster.state.ExtendedSwarm.createService;
import static io.dunlin.cluster.state.ExtendedSwarm.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Subnet;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests the removal of a network while the tasks of its removed services are still stopping. */
class RetiredNetworksTest {
    private static final String SUBNET = "10.5.0.0/24";
    private static final Command REMOVE = new RemoveNetwork("old", false);

    private static CreateNetwork network(String id, String name, int vni, String subnet) {
        return new CreateNetwork(
                NetworkEntry.of(id, name).withAllocation(vni, List.of(AddressPlan.of(Subnet.parse(subnet)))));
    }

    /** Returns a swarm in which only the program "t1" on w1 and the container "t2" on w2 use the network "shop". */
    private static ExtendedSwarm stopping(int level) {
        var swarm = new ExtendedSwarm(level);
        swarm.commit(network("old", "shop", 7000, SUBNET));
        swarm.commit(createService("s", "web", "old", run()));
        swarm.start("t1", "s", 1, "w1");
        swarm.start("t2", "s", 2, "w2");
        swarm.commit(new Attach("old", "w1", "web.1.t1", List.of()));
        swarm.commit(new Attach("old", "w2", "reservation", List.of()));
        swarm.commit(new Attach("old", "m1", "ingress-host-of-m1", List.of()));
        swarm.report(
                "t2",
                TaskPhase.RUNNING,
                "",
                new TaskDetails(
                        0,
                        TaskDetails.Health.NONE,
                        OptionalInt.empty(),
                        "c0ffee",
                        swarm.state.addresses("old", "w2", "reservation")));
        swarm.commit(new RemoveService("s"));
        return swarm;
    }

    @Test
    void theSubnetAndVniAreHeldUntilTheLastTaskIsGone() {
        ExtendedSwarm swarm = stopping(ClusterState.EXTENDED_LEVEL);
        swarm.commit(REMOVE);
        assertThat(swarm.state.network("shop")).isEmpty();
        swarm.assertRejected(new Attach("old", "w1", "late", List.of()), Reason.NOT_FOUND, "not found");

        swarm.end("t1");
        swarm.pass(Duration.ofDays(1).toMillis());
        swarm.assertRejected(network("new", "shop", 0, "10.5.0.0/16"), Reason.IN_USE, "have not stopped");
        swarm.assertRejected(network("new", "shop", 7000, "10.6.0.0/24"), Reason.IN_USE, "have not stopped");

        swarm.commit(new Command.RemoveNode("w2", true));
        assertThat(swarm.state.retiredNetworks()).isEmpty();
        swarm.commit(network("new", "shop", 0, SUBNET));
        swarm.assertRejected(network("twin", "twin", 0, SUBNET), Reason.EXISTS, SUBNET);
        swarm.commit(new Attach("new", "w1", "first", List.of()));
    }

    @Test
    void aNodeSeesTheNewNetworkOfThatNameOnlyAfterItsOldTasksHaveEnded() {
        ExtendedSwarm swarm = stopping(ClusterState.EXTENDED_LEVEL);
        swarm.commit(REMOVE);
        swarm.commit(network("new", "SHOP", 0, "10.6.0.0/24"));
        swarm.commit(new Command.CreateService(ServiceEntry.of("s2", "new", "web")
                .publish(List.of(new PublishedPort(PublishedPort.Protocol.TCP, 80, 80, false)))));

        assertThat(swarm.view("m1").networks()).extracting(NetworkEntry::id).containsExactly("new");
        assertThat(swarm.view("w1").networks()).extracting(NetworkEntry::id).containsExactly("old");
        assertThat(swarm.view("w1").endpoints()).hasSize(1);
        assertThat(swarm.view("w1").services()).isEmpty();

        swarm.end("t1");
        assertThat(swarm.view("w1").networks()).extracting(NetworkEntry::id).containsExactly("new");
        assertThat(swarm.view("w2").networks()).extracting(NetworkEntry::id).containsExactly("old");
        swarm.end("t2");
        assertThat(swarm.state.retiredNetworks()).isEmpty();
    }

    @Test
    void anotherEndpointStillPreventsTheRemoval() {
        ExtendedSwarm swarm = stopping(ClusterState.EXTENDED_LEVEL);
        swarm.commit(new Attach("old", "w2", "ingress-debugger", List.of()));
        swarm.assertRejected(REMOVE, Reason.IN_USE, "endpoint ingress-debugger of node w2");
    }

    @Test
    void belowTheExtendedLevelEveryEndpointPreventsTheRemoval() {
        stopping(ClusterState.NODE_KEYS_LEVEL).assertRejected(REMOVE, Reason.IN_USE, "and 2 more");
    }
}
