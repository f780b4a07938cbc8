package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddRoot;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.InitSwarm;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.RemoveRoot;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.ReplaceRoot;
import io.dunlin.cluster.state.Command.RotateToken;
import io.dunlin.cluster.state.Command.ScheduleKeys;
import io.dunlin.cluster.state.Command.SetCertificateValidity;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Command.SetRole;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.cluster.state.PublishedPort.Protocol;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterStateTest {
    private static final long QUARANTINE = 61_000;

    private final Swarm swarm = new Swarm(IpamConfig.of().pool("10.0.0.0/16", 24));

    private void commit(Command command) {
        assertThat(swarm.ask(command)).isEqualTo(Outcome.DONE);
    }

    private void refused(Command command, Reason reason, String text) {
        assertThat(swarm.ask(command)).isInstanceOfSatisfying(Outcome.Rejected.class, refused -> {
            assertThat(refused.reason()).isEqualTo(reason);
            assertThat(refused.message()).contains(text);
        });
    }

    private static PublishedPort tcp(int published, int target) {
        return new PublishedPort(Protocol.TCP, published, target, false);
    }

    // ------------------------------------------------------------------ requests

    @Test
    void aRetriedRequestGetsTheSameResponseAndIsAppliedOnce() {
        Request create = swarm.request(new CreateNetwork(NetworkEntry.of("a", "backend")));
        assertThat(swarm.state.apply(create)).isEqualTo(Outcome.DONE);
        byte[] after = swarm.state.toBytes();
        assertThat(swarm.state.apply(create)).isEqualTo(Outcome.DONE);
        assertThat(swarm.state.toBytes()).isEqualTo(after);

        Request again = swarm.request(new CreateNetwork(NetworkEntry.of("b", "backend")));
        Outcome refused = swarm.state.apply(again);
        assertThat(refused).isInstanceOf(Outcome.Rejected.class);
        commit(new RemoveNetwork("a", false));
        assertThat(swarm.state.apply(again))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        // the sender has sent a newer request since
                        late -> assertThat(late.reason()).isEqualTo(Reason.STALE));
    }

    @Test
    void requestsFromUnknownNodesAreRejected() {
        var stranger = new Request("x", 1, 1, 1, new RotateToken(Role.WORKER));
        assertThat(swarm.state.apply(stranger))
                .isEqualTo(Outcome.rejected(Reason.NOT_ALLOWED, "node x is no part of this swarm"));
        assertThat(ClusterState.empty().apply(stranger))
                .isEqualTo(Outcome.rejected(Reason.NOT_ALLOWED, "the swarm is not initialized yet"));
        refused(
                new InitSwarm("s2", Swarm.node("m2", Role.MANAGER), "other root", IpamConfig.defaults(), 4789),
                Reason.NOT_ALLOWED,
                "this swarm (s1) is already initialized");
    }

    // ------------------------------------------------------------------ nodes

    @Test
    void theLastManagerStays() {
        refused(new SetRole("m1", Role.WORKER), Reason.NOT_ALLOWED, "is the last manager");
        refused(new RemoveNode("m1", true), Reason.NOT_ALLOWED, "is the last manager");
        commit(new AddNode(Swarm.node("m2", Role.MANAGER), ""));
        refused(new RemoveNode("m2", false), Reason.IN_USE, "demote it first");
        commit(new RemoveNode("m2", true));
        assertThat(swarm.state.nodes()).extracting(NodeEntry::id).containsExactly("m1");
    }

    @Test
    void removingANodeBansItReleasesItsAddressesAndRotatesKeys() {
        NetworkEntry backend = swarm.network("backend");
        commit(new AddNode(Swarm.node("w1", Role.WORKER), ""));
        commit(new ScheduleKeys(Long.MAX_VALUE - 1));
        List<Address> had = swarm.attach(backend, "w1", "web");
        assertThat(had).hasSize(1);

        commit(new RemoveNode("w1", false));
        assertThat(swarm.state.wasRemoved("w1")).isTrue();
        assertThat(swarm.state.keysDueMillis()).isLessThan(Long.MAX_VALUE - 1);
        refused(new AddNode(Swarm.node("w1", Role.WORKER), ""), Reason.NOT_ALLOWED, "was removed from this swarm");
        swarm.pass(QUARANTINE);
        commit(new Attach(backend.id(), "m1", "other", had));
    }

    @Test
    void aNodeThatTakesAnothersPlaceHasItsAddresses() {
        NetworkEntry backend = swarm.network("backend");
        commit(new AddNode(Swarm.node("w1", Role.WORKER), ""));
        List<Address> had = swarm.attach(backend, "w1", "web");
        refused(new AddNode(Swarm.node("w2", Role.WORKER), "w9"), Reason.NOT_FOUND, "w9");
        commit(new AddNode(Swarm.node("w2", Role.WORKER), "w1"));
        assertThat(swarm.attach(backend, "w2", "web")).isEqualTo(had);
        assertThat(swarm.state.nodes()).extracting(NodeEntry::id).containsExactly("m1", "w2");
    }

    @Test
    void theFormatLevelRisesOnceAllManagersSupportIt() {
        commit(new AddNode(Swarm.node("m2", Role.MANAGER), ""));
        commit(new SetLevel("m2", 1));
        refused(new RaiseLevel(2), Reason.TOO_NEW, "upgrade \"host-of-m2\" (m2)");
        refused(new SetCertificateValidity(3600), Reason.TOO_NEW, "needs format level 2");
        commit(new SetLevel("m2", 2));
        commit(new RaiseLevel(2));
        assertThat(swarm.state.level()).isEqualTo(2);

        commit(new AddNode(Swarm.node("old", Role.WORKER), ""));
        commit(new SetLevel("old", 1));
        refused(new SetRole("old", Role.MANAGER), Reason.TOO_NEW, "upgrade it first");
    }

    @Test
    void aCaRotationCompletesOnceAllNodesHaveNewCertificates() {
        commit(new AddNode(Swarm.node("w1", Role.WORKER), ""));
        commit(new AddNode(Swarm.node("w2", Role.WORKER), ""));
        commit(new RaiseLevel(2));
        commit(new ReplaceRoot("next", "sealed"));
        refused(new ReplaceRoot("another", "sealed"), Reason.IN_USE, "rotation is already in progress");
        // is issued a certificate from the new root CA immediately
        commit(new AddNode(Swarm.node("w3", Role.WORKER), ""));
        assertThat(swarm.state.roots()).containsExactly(Swarm.ROOT, "next");
        commit(new Certified("w1"));
        commit(new Certified(Swarm.MANAGER));
        assertThat(ClusterState.read(swarm.state.toBytes()).uncertified()).containsExactly("w2");
        commit(new RemoveNode("w2", false));
        assertThat(swarm.state.roots()).containsExactly("next");
        assertThat(ClusterState.read(swarm.state.toBytes()).encryptedKey("next"))
                .isEqualTo("sealed");
    }

    @Test
    void theRootCaAndTokensCanBeRotated() {
        refused(new RemoveRoot(Swarm.ROOT), Reason.NOT_ALLOWED, "only root CA certificate");
        commit(new AddRoot("new root"));
        commit(new RemoveRoot(Swarm.ROOT));
        assertThat(swarm.state.roots()).containsExactly("new root");
        commit(new RotateToken(Role.WORKER));
        assertThat(swarm.state.tokenRotations(Role.WORKER)).isEqualTo(1);
        assertThat(swarm.state.tokenRotations(Role.MANAGER)).isZero();
    }

    // ------------------------------------------------------------------ networks

    @Test
    void networksGetVnisAndSubnetsInTurn() {
        assertThat(swarm.network("one").vni()).isEqualTo(4096);
        assertThat(swarm.network("one").subnets()).containsExactly(AddressPlan.of(Subnet.parse("10.0.0.0/24")));
        assertThat(swarm.network("two").vni()).isEqualTo(4097);
        refused(new CreateNetwork(NetworkEntry.of("x", "ONE")), Reason.EXISTS, "network with name ONE already exists");
    }

    @Test
    void aConflictingNetworkIsRejectedWithoutPartialAllocation() {
        NetworkEntry one = swarm.network("one");
        var sameSubnet = NetworkEntry.of("x", "two").withAllocation(0, one.subnets());
        refused(new CreateNetwork(sameSubnet), Reason.EXISTS, "10.0.0.0/24");
        commit(new CreateNetwork(NetworkEntry.of("in", "ingress").ingress()));
        refused(
                new CreateNetwork(NetworkEntry.of("in2", "other").ingress()),
                Reason.EXISTS,
                "ingress network (in) is already present");
        assertThat(swarm.state.networks()).extracting(NetworkEntry::name).containsExactly("one", "ingress");
    }

    @Test
    void anExhaustedPoolIsNamedInTheError() {
        var small = new Swarm(IpamConfig.of().pool("10.0.0.0/23", 24));
        small.network("one");
        small.network("two");
        assertThat(small.ask(new CreateNetwork(NetworkEntry.of("3", "three"))))
                .isInstanceOfSatisfying(Outcome.Rejected.class, refused -> {
                    assertThat(refused.reason()).isEqualTo(Reason.EXHAUSTED);
                    assertThat(refused.message()).contains("10.0.0.0/23");
                });
    }

    @Test
    void aNetworkInUseNamesItsUser() {
        NetworkEntry backend = swarm.network("backend");
        swarm.attach(backend, "m1", "db");
        refused(
                new RemoveNetwork(backend.id(), false),
                Reason.IN_USE,
                "network backend is in use by endpoint db of node m1");
        commit(new CreateService(ServiceEntry.of("s", backend.id(), "web")));
        refused(new RemoveNetwork(backend.id(), true), Reason.IN_USE, "is in use by service web");
        commit(new RemoveService("s"));
        commit(new RemoveNetwork(backend.id(), true));
        refused(new RemoveNetwork(backend.id(), false), Reason.NOT_FOUND, "not found");
    }

    @Test
    void anEndpointKeepsItsAddressUntilItIsDetached() {
        NetworkEntry backend = swarm.network("backend");
        List<Address> first = swarm.attach(backend, "m1", "web");
        assertThat(first).containsExactly(Address.parse("10.0.0.2"));
        assertThat(swarm.attach(backend, "m1", "web")).isEqualTo(first);
        refused(new Attach(backend.id(), "m1", "other", first), Reason.EXISTS, "endpoint other");
        refused(
                new Attach(backend.id(), "m1", "web", List.of(Address.parse("10.9.0.2"))),
                Reason.INVALID,
                "10.9.0.2 is not in any subnet of network backend");
        assertThat(swarm.attach(backend, "m1", "web")).isEqualTo(first);

        commit(new Attach(backend.id(), "m1", "web", List.of(Address.parse("10.0.0.77"))));
        commit(new Detach(backend.id(), "m1", "web"));
        assertThat(swarm.state.addresses(backend.id(), "m1", "web")).isEmpty();
        refused(new Attach(backend.id(), "w7", "web", List.of()), Reason.NOT_FOUND, "w7");
    }

    @Test
    void anEndpointThatCannotHaveAnotherAddressKeepsTheOneThatItHas() {
        NetworkEntry backend = swarm.network("backend");
        List<Address> one = swarm.attach(backend, "m1", "one");
        List<Address> two = swarm.attach(backend, "m1", "two");
        refused(new Attach(backend.id(), "m1", "one", two), Reason.EXISTS, "10.0.0.3");
        assertThat(swarm.state.addresses(backend.id(), "m1", "one")).isEqualTo(one);
        refused(new Attach(backend.id(), "m1", "three", one), Reason.EXISTS, "10.0.0.2");
    }

    // ------------------------------------------------------------------ services

    @Test
    void aServiceHasAVirtualIpOfItsOwnAndThePortsThatItPublishes() {
        commit(new RaiseLevel(3));
        NetworkEntry backend = swarm.network("backend");
        commit(new CreateService(
                ServiceEntry.of("a", backend.id(), "web").publish(List.of(tcp(8080, 80), tcp(0, 81)))));
        ServiceEntry web = swarm.state.services().iterator().next();
        assertThat(web.vips()).containsExactly(Address.parse("10.0.0.2"));
        assertThat(web.ports()).containsExactly(tcp(8080, 80), tcp(30_000, 81));
        assertThat(swarm.attach(backend, "m1", "web")).containsExactly(Address.parse("10.0.0.3"));

        refused(
                new CreateService(ServiceEntry.of("b", backend.id(), "api").publish(List.of(tcp(8080, 80)))),
                Reason.EXISTS,
                "port '8080' is already in use by service 'web' (a)");
        refused(
                new CreateService(ServiceEntry.of("b", backend.id(), "WEB")),
                Reason.EXISTS,
                "already has a service named WEB");
        refused(
                new CreateService(
                        ServiceEntry.of("b", backend.id(), "api").publish(List.of(tcp(8081, 80), tcp(8081, 81)))),
                Reason.INVALID,
                "port 8081 is published twice");

        commit(new RemoveService("a"));
        commit(new CreateService(
                ServiceEntry.of("b", backend.id(), "api").publish(List.of(tcp(8080, 80), tcp(0, 81)))));
        assertThat(swarm.state.service("b").orElseThrow().ports())
                .as("what was given back is free at once")
                .containsExactly(tcp(8080, 80), tcp(30_000, 81));
    }

    @Test
    void unspecifiedPortsGetTheFirstFreeNumbers() {
        commit(new RaiseLevel(3));
        NetworkEntry backend = swarm.network("backend");
        commit(new CreateService(ServiceEntry.of("a", backend.id(), "a").publish(List.of(tcp(30_001, 80)))));
        var udp = new PublishedPort(Protocol.UDP, 0, 80, false);
        commit(new CreateService(
                ServiceEntry.of("b", backend.id(), "b").publish(List.of(tcp(0, 80), tcp(0, 80), udp, tcp(30_002, 9)))));
        assertThat(swarm.state.service("b").orElseThrow().ports())
                .extracting(PublishedPort::published)
                .containsExactly(30_000, 30_003, 30_000, 30_002);
    }

    @Test
    void publishedServicesReachAllNodesAndOthersOnlyAttachedNodes() {
        commit(new RaiseLevel(3));
        commit(new AddNode(Swarm.node("w1", Role.WORKER), ""));
        NetworkEntry backend = swarm.network("backend");
        commit(new CreateService(ServiceEntry.of("a", backend.id(), "web")));
        assertThat(Views.of(swarm.state, "w1").services()).isEmpty();
        var publish = new UpdateService("a", List.of(tcp(8080, 80)), new TreeMap<>());
        assertThat(Views.affected(swarm.state, publish).test("w1")).isTrue();
        commit(publish);
        assertThat(Views.of(swarm.state, "w1").services()).hasSize(1);
        assertThat(Views.of(swarm.state, "w1").networks()).hasSize(1);
        assertThat(Views.affected(swarm.state, new RemoveService("a")).test("w1"))
                .isTrue();
        assertThat(Views.of(swarm.state, "a stranger").networks()).isEmpty();
    }

    @Test
    void publishedPortsRequireANewerFormatLevel() {
        NetworkEntry backend = swarm.network("backend");
        refused(
                new CreateService(ServiceEntry.of("a", backend.id(), "web").publish(List.of(tcp(8080, 80)))),
                Reason.TOO_NEW,
                "needs format level 3");
        commit(new CreateService(ServiceEntry.of("a", backend.id(), "web")));
    }

    @Test
    void anUpdateThatIsRefusedLeavesThePortsAsTheyWere() {
        commit(new RaiseLevel(3));
        NetworkEntry backend = swarm.network("backend");
        commit(new CreateService(ServiceEntry.of("a", backend.id(), "web").publish(List.of(tcp(8080, 80)))));
        commit(new CreateService(ServiceEntry.of("b", backend.id(), "api").publish(List.of(tcp(9090, 80)))));
        refused(
                new UpdateService("b", List.of(tcp(9091, 80), tcp(8080, 81)), new TreeMap<>()),
                Reason.EXISTS,
                "port '8080'");
        refused(
                new CreateService(ServiceEntry.of("c", backend.id(), "c").publish(List.of(tcp(9090, 80)))),
                Reason.EXISTS,
                "port '9090'");
        commit(new UpdateService("b", List.of(tcp(9091, 80)), new TreeMap<>()));
        commit(new CreateService(ServiceEntry.of("c", backend.id(), "c").publish(List.of(tcp(9090, 80)))));
    }
}
