package io.dunlin.node.managers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.PeerVteps;
import io.dunlin.node.state.records.DigestAuthenticator;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Metadata;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which announcements the allocation filter lets into a node's peer table. */
class AllocationFilterTest {
    private static final Vni VNI = new Vni(7);
    private static final IpAddress SELF = IpAddress.parse("192.0.2.1");
    private static final IpAddress ADDRESS = IpAddress.parse("10.0.0.2");
    private static final long GRACE = AllocationFilter.GRACE_PERIOD.toNanos();

    private final ErrorLog errors = new ErrorLog("me");
    private final PendingRebuild rebuild = new PendingRebuild("routes and names", errors, () -> 0);
    private final RejectionLog refusals = new RejectionLog("me");
    private final GossipedPeers peers = new GossipedPeers(
            "me",
            new PeerVteps(SELF, SELF, 4789, 4789, refusals),
            refusals,
            new KnownServices("me", () -> 0, refusals, errors, rebuild, () -> {}, _ -> {}));
    private final Set<String> listed = new HashSet<>();
    private final AllocationFilter filter = new AllocationFilter(
            "me",
            new Allocated(Map.of(), Set.of()),
            new NodeRecordSigner(new DigestAuthenticator("me", listed::contains)));
    private final List<String> reported = new ArrayList<>();
    private long now;

    private record Allocated(Map<IpAddress, String> owners, Set<String> served) implements Allocations {
        @Override
        public Optional<Admission> admit(String node, Vni network, List<IpAddress> addresses, Admission announced) {
            List<String> services =
                    announced.services().stream().filter(served::contains).toList();
            String name = served.contains("no name") ? "unnamed" : announced.name();
            return Optional.of(Admission.announced(name, services, announced.labels()))
                    .filter(_ -> addresses.stream().map(owners::get).allMatch(node::equals));
        }

        @Override
        public boolean retainsGrants(Allocations earlier, String node) {
            return equals(earlier);
        }

        @Override
        public boolean mayDefine(String node, Vni network, ServiceSpec service) {
            return false;
        }
    }

    @BeforeEach
    void twoPeers() {
        for (var peer : Map.of("a", "192.0.2.2", "b", "192.0.2.3").entrySet()) {
            var record = new NodeRecord(4789, List.of(IpAddress.parse(peer.getValue())), 1, null, null);
            hear(new RowChange.Added(new Row(NodeRecord.TABLE, peer.getKey(), record.encode(), peer.getKey(), 1, 1)));
        }
    }

    private static Row row(String owner, long generation, EndpointRecord endpoint) {
        return new Row(EndpointRecord.TABLE, RowKey.of(VNI, "web"), endpoint.encode(), owner, generation, 2);
    }

    private static Row claim(String owner, IpAddress... addresses) {
        return row(owner, 1, new EndpointRecord(VNI, 0, List.of(addresses)));
    }

    private void hear(RowChange change) {
        learn(filter.filter(List.of(new Update.Changed(change)), now));
    }

    private void allocateTo(String node, String... served) {
        learn(filter.update(new Allocated(Map.of(ADDRESS, node), Set.of(served)), now));
    }

    private void learn(List<Update> batch) {
        batch.forEach(peers::apply);
    }

    private List<Claim> known() {
        return peers.endpoints(VNI, _ -> true);
    }

    private void advance(long nanos) {
        now += nanos;
        filter.report(now, (owner, why) -> reported.add(owner + ": " + why));
    }

    @Test
    void theRecordOfAListedNodeNeedsItsSignature() {
        listed.add("a");
        allocateTo("a");
        assertThat(peers.vtepOf("a")).as("the record from before it was listed").isNotNull();

        IpAddress moved = IpAddress.parse("192.0.2.9");
        var record = new NodeRecord(4789, List.of(moved), 1, null, null);
        var unsigned = new RowChange.Added(new Row(NodeRecord.TABLE, "a", record.encode(), "a", 2, 1));
        hear(unsigned);
        advance(GRACE);
        assertThat(peers.vtepOf("a")).isNull();
        assertThat(reported).singleElement().asString().startsWith("a: its node record lacks its signature");

        var own = new NodeRecordSigner(new DigestAuthenticator("a"));
        hear(new RowChange.Added(new Row(NodeRecord.TABLE, "a", own.encode("a", 3, record), "a", 3, 1)));
        assertThat(peers.vtepOf("a")).isEqualTo(moved);
    }

    @Test
    void metadataNeedsItsNodesSignatureForThisRowAndRun() {
        listed.add("a");
        allocateTo("a");
        var endpoint = new EndpointRecord(VNI, 0, List.of(ADDRESS));
        Metadata shards = Metadata.of(Map.of("shards", "1"));
        var own = new NodeRecordSigner(new DigestAuthenticator("a")).forMetadata();
        var other = new NodeRecordSigner(new DigestAuthenticator("b")).forMetadata();
        Metadata signed = own.sign("a", 1, "7/web", shards);

        for (Metadata forged : List.of(
                shards,
                other.sign("a", 1, "7/web", shards),
                own.sign("a", 0, "7/web", shards),
                own.sign("a", 1, "7/db", shards),
                new Metadata(Map.of("shards", "2"), signed.proof()))) {
            hear(new RowChange.Added(row("a", 1, endpoint.withMetadata(forged))));
            assertThat(known()).extracting(Claim::endpoint).containsExactly(endpoint);
        }
        advance(GRACE);
        assertThat(reported).singleElement().asString().contains("has metadata without its node's signature");

        hear(new RowChange.Added(row("a", 1, endpoint.withMetadata(signed))));
        assertThat(known()).extracting(Claim::endpoint).containsExactly(endpoint.withMetadata(signed));
    }

    @Test
    void anEndpointKeepsItsLabelsWhenAnUnauthorizedServiceIsRemoved() {
        var labeled = new EndpointRecord(VNI, 0, List.of(ADDRESS)).withLabels(Map.of("team", "ops"));
        allocateTo("a");
        hear(new RowChange.Added(row("a", 1, labeled.withServices(ServiceRole.of("admin", 1), List.of()))));

        assertThat(known()).extracting(Claim::endpoint).containsExactly(labeled);
    }

    @Test
    void anAnnouncementIsAcceptedWhenItsAllocationArrivesAndIsNotReported() {
        hear(new RowChange.Added(claim("a", ADDRESS)));
        advance(GRACE - 1);
        assertThat(known()).isEmpty();

        allocateTo("a");
        advance(GRACE);
        assertThat(known()).extracting(Claim::owner).containsExactly("a");
        assertThat(reported).isEmpty();
    }

    @Test
    void anOlderClaimDoesNotTakeAnAllocatedAddressAndIsReportedOnce() {
        allocateTo("a");
        hear(new RowChange.Added(claim("a", ADDRESS)));
        hear(new RowChange.Added(row("b", 0, new EndpointRecord(VNI, 0, List.of(ADDRESS)))));
        advance(GRACE);
        allocateTo("a");
        advance(GRACE);

        assertThat(known()).extracting(Claim::owner).containsExactly("a");
        assertThat(reported).singleElement().asString().startsWith("b: ").contains("10.0.0.2");
    }

    @Test
    void theClaimFollowsTheAllocationWithoutNewGossip() {
        hear(new RowChange.Added(claim("a", ADDRESS)));
        hear(new RowChange.Added(claim("b", ADDRESS)));
        for (String node : List.of("a", "b", "a")) {
            allocateTo(node);
            assertThat(known()).extracting(Claim::owner).containsExactly(node);
        }
        assertThat(peers.stats(0).conflicts()).isZero();
    }

    @Test
    void anAcceptedRowCannotBeExtendedByAnotherAddress() {
        allocateTo("a");
        hear(new RowChange.Added(claim("a", ADDRESS)));
        hear(new RowChange.Updated(claim("a", ADDRESS), claim("a", ADDRESS, IpAddress.parse("10.0.0.3"))));
        assertThat(known()).isEmpty();
    }

    @Test
    void aWithdrawnRowDoesNotComeBackWithItsAllocation() {
        hear(new RowChange.Added(claim("a", ADDRESS)));
        hear(new RowChange.Removed(claim("a", ADDRESS), Cause.REMOVED));
        advance(GRACE);
        allocateTo("a");
        assertThat(known()).isEmpty();
        assertThat(reported).isEmpty();
    }

    @Test
    void theRowOfAFailedNodeIsHeldOnlyWhileItIsAllocatedAndNotForgotten() {
        hear(new RowChange.Added(claim("a", ADDRESS)));
        hear(new RowChange.Removed(claim("a", ADDRESS), Cause.OWNER_FAILED));
        allocateTo("a");
        assertThat(known()).extracting(Claim::isRetained).containsExactly(true);

        allocateTo("b");
        assertThat(known()).isEmpty();

        learn(filter.filter(List.of(new Update.OwnerExpired(EndpointRecord.TABLE, "a")), now));
        allocateTo("a");
        advance(GRACE);
        assertThat(known()).isEmpty();
        assertThat(reported).isEmpty();
    }

    @Test
    void anEndpointStaysReachableButServesOnlyWhatItsNodeHasTasksOf() {
        var endpoint = new EndpointRecord(VNI, 0, List.of(ADDRESS), ServiceRole.of("shop", 1), List.of("api"), "");
        hear(new RowChange.Added(row("a", 1, endpoint)));

        allocateTo("a");
        assertThat(known().getFirst().endpoint().services()).isEmpty();
        allocateTo("a", "api");
        assertThat(known().getFirst().endpoint().services()).containsExactly("api");
        allocateTo("a", "api", "shop");
        assertThat(known().getFirst().endpoint()).isEqualTo(endpoint);
    }

    @Test
    void aRenamedEndpointIsKnownOnceAndLeavesWithItsRow() {
        allocateTo("a");
        hear(new RowChange.Added(claim("a", ADDRESS)));
        allocateTo("a", "no name");
        assertThat(known()).extracting(Claim::key).containsExactly("7/unnamed");
        allocateTo("a");
        assertThat(known()).extracting(Claim::key).containsExactly("7/web");

        allocateTo("a", "no name");
        hear(new RowChange.Removed(claim("a", ADDRESS), Cause.OWNER_FAILED));
        assertThat(known()).extracting(Claim::isRetained).containsExactly(true);
        hear(new RowChange.Added(claim("a", ADDRESS)));
        hear(new RowChange.Removed(claim("a", ADDRESS), Cause.REMOVED));
        assertThat(known()).isEmpty();
    }
}
