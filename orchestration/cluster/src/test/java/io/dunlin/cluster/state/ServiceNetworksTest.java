package io.dunlin.cluster.state;

import static io.dunlin.cluster.state.ExtendedSwarm.createService;
import static io.dunlin.cluster.state.ExtendedSwarm.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Subnet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests services that are attached to several networks. */
class ServiceNetworksTest {
    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.EXTENDED_LEVEL);

    private List<Address> vips(String service, String network) {
        return swarm.service(service).attachment(network).orElseThrow().vips();
    }

    @Test
    void aServiceHasAliasesAndAVirtualIpInEachNetwork() {
        swarm.commit(createService("s", "web", "a", run("net-a www", "NET-B front site")));
        assertThat(swarm.service("s").attachments())
                .containsExactly(
                        new ServiceEntry.Attachment("a", List.of("www"), List.of(Address.parse("10.0.0.2"))),
                        new ServiceEntry.Attachment("b", List.of("front", "site"), List.of(Address.parse("10.0.1.2"))));
        swarm.assertRejected(new RemoveNetwork("b", true), Reason.IN_USE, "net-b is in use by service web");
        swarm.commit(new RemoveService("s"));
        swarm.commit(new RemoveNetwork("b", false));
    }

    @Test
    void namesAreUniquePerNetworkButAliasesAreShared() {
        swarm.commit(createService("s", "web", "a", run("net-a", "net-b www")));
        swarm.commit(createService("t", "other", "b", run("net-b www web")));
        swarm.commit(createService("u", "WEB", "c", run()));
        swarm.assertRejected(
                createService("v", "Web", "b", run()), Reason.EXISTS, "net-b already has a service named Web");
        swarm.assertRejected(swarm.update("u", run("net-c", "net-b")), Reason.EXISTS, "net-b already has");
        swarm.assertRejected(swarm.update("u", run("net-c", "c")), Reason.INVALID, "net-c twice");
        swarm.assertRejected(swarm.update("u", run("net-c", "none")), Reason.NOT_FOUND, "network none");
        swarm.assertRejected(swarm.update("u", run("net-c" + " x".repeat(65))), Reason.INVALID, "65 aliases");
        swarm.assertRejected(swarm.update("u", run("net-c ".repeat(33).split(" "))), Reason.INVALID, "33 networks");
    }

    @Test
    void aFailedAllocationKeepsNoVirtualIp() {
        var tiny = List.of(AddressPlan.of(Subnet.parse("10.9.0.0/30")));
        swarm.commit(new CreateNetwork(NetworkEntry.of("tiny", "tiny").withAllocation(0, tiny)));
        swarm.commit(createService("first", "first", "tiny", run()));
        swarm.assertRejected(createService("s", "web", "a", run("net-a", "tiny")), Reason.EXHAUSTED, "service web");
        assertThat(swarm.state.service("s")).isEmpty();
        // The pools refuse to release a subnet in which an address is still allocated.
        swarm.commit(new RemoveNetwork("a", false));
        swarm.pass(3_600_000);
        swarm.commit(new CreateNetwork(NetworkEntry.of("again", "again")
                .withAllocation(0, List.of(AddressPlan.of(Subnet.parse("10.0.0.0/24"))))));
    }

    @Test
    void aRemovedNetworkIsKeptUntilItsLastTaskHasEnded() {
        swarm.commit(createService("s", "web", "a", run("net-a", "net-b")));
        swarm.start("t1", "s", 1, "w1");
        List<Address> inB = vips("s", "b");
        swarm.commit(swarm.update("s", run("net-b")));
        assertThat(swarm.networks("s")).containsExactly("b", "a");
        assertThat(swarm.service("s").vips()).isEqualTo(inB);
        NodeView view = swarm.view("w1");
        assertThat(view.networksOf(view.tasks().orElseThrow().getFirst()))
                .extracting(NetworkEntry::id)
                .containsExactly("a", "b");
        swarm.assertRejected(new RemoveNetwork("a", true), Reason.IN_USE, "service web");

        swarm.end("t1");
        assertThat(swarm.networks("s")).containsExactly("b");
        swarm.commit(new RemoveNetwork("a", false));
        assertThat(swarm.service("s").settings()).doesNotContainKey(ServiceKeys.PREVIOUS_RUN);
    }

    @Test
    void aRollbackReturnsToTheNetworkThatTheOldSpecificationImplied() {
        var older = new ExtendedSwarm(ClusterState.SECRETS_LEVEL);
        older.commit(createService("s", "web", "a", run()));
        older.start("t1", "s", 1, "w1");
        older.commit(new RaiseLevel(ClusterState.EXTENDED_LEVEL));
        ServiceEntry before = older.service("s");

        older.commit(older.update("s", run("net-b")));
        assertThat(older.networks("s")).containsExactly("b", "a");
        older.commit(older.update("s", run()));
        assertThat(older.service("s").attachments()).isEqualTo(before.attachments());
        assertThat(older.state.networksOf(older.task("t1"))).containsExactly("a");
    }

    @Test
    void aTaskWithAnEarlierSpecificationAttachesItsServiceAgain() {
        swarm.commit(createService("s", "web", "a", run("net-a", "net-b")));
        swarm.commit(swarm.update("s", run("net-a")));
        swarm.commit(new PlanTasks(
                0,
                List.of(
                        TaskEntry.of("t1", "s", 1, "w1", run("net-a", "net-b")),
                        TaskEntry.of("t2", "s", 2, "w1", run("removed"))),
                List.of()));
        assertThat(swarm.networks("s")).containsExactly("a", "b");
        assertThat(swarm.state.tasks()).extracting(TaskEntry::id).containsExactly("t1");
    }

    @Test
    void aWorkerAttachesOnlyItsOwnTasksToTheirOwnNetworks() {
        swarm.commit(createService("s", "web", "a", run("net-a", "net-b")));
        swarm.start("task-1", "s", 1, "w1");
        swarm.commit(swarm.update("s", run("net-a", "net-c")));
        assertThat(swarm.checkAttach("w1", "a", "web.1.task-1")).isEmpty();
        assertThat(swarm.checkAttach("w1", "b", "web.1.task-1")).isEmpty();
        swarm.commit(new Attach("b", "w1", "web.1.task-1", List.of()));

        assertThat(swarm.checkAttach("w1", "c", "web.1.task-1"))
                .as("a network of newer tasks only")
                .isPresent();
        assertThat(swarm.checkAttach("w1", "b", "shell")).as("another endpoint").isPresent();
        assertThat(swarm.checkAttach("w1", "b", "ingress-host-of-w1"))
                .as("no published port")
                .isPresent();
        assertThat(swarm.checkAttach("w2", "b", "web.1.task-1"))
                .as("another node")
                .isPresent();
        swarm.end("task-1");
        assertThat(swarm.checkAttach("w1", "a", "web.1.task-1"))
                .as("a task in the history")
                .isPresent();
    }

    @Test
    void aNodeSeesAServiceOnlyInItsOwnNetworks() {
        swarm.commit(createService("db", "db", "b", run()));
        swarm.start("t1", "db", 1, "w1");
        swarm.commit(createService("s", "web", "a", run("net-a", "net-b www")));

        assertThat(swarm.view("w2").services()).isEmpty();
        assertThat(swarm.view("w1").networks()).extracting(NetworkEntry::id).containsExactly("b");
        ServiceEntry seen = swarm.view("w1").services().getLast();
        assertThat(seen.attachments())
                .containsExactly(new ServiceEntry.Attachment("b", List.of("www"), vips("s", "b")));
        assertThat(seen.settings()).isEmpty();
    }

    @Test
    void anOldNodeFindsItsTaskInTheNetworkThatTheServiceIsLeaving() {
        swarm.commit(createService("s", "web", "a", run()));
        swarm.start("t1", "s", 1, "old");
        swarm.commit(swarm.update("s", run("net-b")));
        NodeView view = swarm.view("old");
        assertThat(view.networksOf(view.tasks().orElseThrow().getFirst()))
                .extracting(NetworkEntry::id)
                .containsExactly("a");
    }

    @Test
    void aCustomGatewayNeedsEveryNodeToSupportIt() {
        var plan = AddressPlan.of(Subnet.parse("10.9.0.0/24")).gateway(Address.parse("10.9.0.254"));
        var command = new CreateNetwork(NetworkEntry.of("g", "routed").withAllocation(0, List.of(plan)));
        swarm.assertRejected(command, Reason.TOO_NEW, "upgrade \"old\"");
        swarm.commit(new SetLevel("old", ClusterState.EXTENDED_LEVEL));
        swarm.commit(command);
        assertThat(swarm.state.network("g").orElseThrow().subnets()).containsExactly(plan);
        swarm.assertRejected(
                new AddNode(NodeEntry.of("late", "late", Role.WORKER, 5, 0), ""), Reason.TOO_NEW, "network routed");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomChangesKeepExactlyTheNetworksInUse(long seed) {
        var random = new Random(seed);
        List<String> runs =
                List.of(run(), run("net-a"), run("net-b x"), run("net-a", "net-b"), run("net-c", "net-a y"));
        var services = new ArrayList<>(List.of("s0", "s1", "s2"));
        for (int i = 0; i < 400; i++) {
            swarm.pass(60_000);
            String service = services.get(random.nextInt(3));
            String run = runs.get(random.nextInt(runs.size()));
            List<TaskEntry> tasks = List.copyOf(swarm.state.tasks());
            int choice = random.nextInt(20);
            if (swarm.state.service(service).isEmpty()) {
                swarm.ask(createService(service, "name" + random.nextInt(4), "b", run));
            } else if (choice == 0) {
                swarm.commit(new RemoveService(service));
                services.set(services.indexOf(service), "after" + i);
            } else if (choice < 6) {
                swarm.ask(swarm.update(service, run));
            } else if (choice < 12 || tasks.isEmpty()) {
                swarm.start("t" + i, service, 1, List.of("w1", "w2", "old").get(random.nextInt(3)));
            } else if (choice < 18) {
                swarm.end(tasks.get(random.nextInt(tasks.size())).id());
            } else {
                var retired = new TreeMap<>(Map.of(tasks.getFirst().id(), "lost"));
                swarm.commit(new PlanTasks(swarm.state.taskPlans(), List.of(), List.of(), retired, List.of()));
            }
            assertConsistent();
        }
    }

    private void assertConsistent() {
        var vips = new ArrayList<Address>();
        var names = new ArrayList<String>();
        for (ServiceEntry service : swarm.state.services()) {
            var used = new HashSet<>(List.of(service.network()));
            EncodedTaskSpec.of(service.run())
                    .networks()
                    .forEach(each -> used.add(each.name().substring("net-".length())));
            swarm.state.tasks().stream()
                    .filter(task -> task.service().equals(service.id()))
                    .forEach(task -> used.addAll(task.networks()));
            assertThat(swarm.networks(service.id())).containsExactlyInAnyOrderElementsOf(used);
            service.attachments().forEach(each -> vips.addAll(each.vips()));
            service.attachments().forEach(each -> names.add(each.network() + "/" + service.name()));
        }
        assertThat(vips).hasSameSizeAs(names).doesNotHaveDuplicates();
        assertThat(names).doesNotHaveDuplicates();
    }
}
