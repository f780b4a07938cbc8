package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange.Added;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.RowChange.Removed;
import io.dunlin.lb.Backend;
import io.dunlin.lb.FlowTable;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.internal.SavedFlow;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.PeerVteps;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests for how long a node keeps its flow to the backend web.1, whose node "a" restarts. Node "b" has a healthy one. */
class RestartingBackendsTest {
    private static final Vni VNI = new Vni(7);
    private static final Cidr SUBNET = Cidr.parse("10.0.0.0/24");
    private static final IpAddress SELF = IpAddress.parse("192.0.2.1");
    private static final IpAddress BACKEND = IpAddress.parse("10.0.0.11");
    private static final ServiceRole HEALTHY = ServiceRole.of("web", 1);
    private static final int PORT = 4789;

    private long now;
    private final ErrorLog errors = new ErrorLog("me");
    private final RejectionLog refusals = new RejectionLog("me");
    private final KnownServices services = new KnownServices(
            "me", () -> now, refusals, errors, new PendingRebuild("routes", errors, () -> 0), () -> {}, _ -> {});
    private final GossipedPeers peers =
            new GossipedPeers("me", new PeerVteps(SELF, SELF, PORT, PORT, refusals), refusals, services);

    @BeforeEach
    void connect() {
        services.opened(VNI, ZoneSpec.named("net").subnets(List.of(SUBNET)), new GossipedPeers.Addresses() {
            @Override
            public boolean admits(IpAddress address) {
                return SUBNET.contains(address);
            }

            @Override
            public boolean isTaken(IpAddress address) {
                return false;
            }
        });
        var web = new ServiceRecord(VNI, ServiceSpec.named("web").vip("10.0.0.5"), "me", 1);
        services.announce(web.key(), web);
        add(
                node("a", 1),
                backend(1, HEALTHY),
                node("b", 1),
                endpoint("b", 1, "web.2", IpAddress.parse("10.0.0.12"), HEALTHY));
        var flows = new FlowTable(FlowTable.MIN_CAPACITY, () -> 0);
        var path = new SavedFlow.Path(VNI.value(), IpAddress.parse("10.0.0.100"), IpAddress.parse("10.0.0.5"), BACKEND);
        flows.inherit(List.of(new SavedFlow(path, 6, 40_000, 80, 80, 3, 0, 0)), 1);
        flows.resume(services.table().get(), now);
    }

    private static Row node(String name, long generation) {
        var vtep = IpAddress.parse(name.equals("a") ? "192.0.2.2" : "192.0.2.3");
        return new Row(
                NodeRecord.TABLE,
                name,
                new NodeRecord(PORT, List.of(vtep), 1, null, null).encode(),
                name,
                generation,
                1);
    }

    private static Row endpoint(String owner, long generation, String name, IpAddress address, ServiceRole role) {
        var record = new EndpointRecord(VNI, 0, List.of(address), role);
        return new Row(EndpointRecord.TABLE, RowKey.of(VNI, name), record.encode(), owner, generation, 2);
    }

    private static Row backend(long generation, ServiceRole role) {
        return endpoint("a", generation, "web.1", BACKEND, role);
    }

    private void add(Row... rows) {
        List.of(rows).forEach(row -> peers.apply(new Added(row)));
        services.publishAndNotify();
    }

    private void remove(Cause cause, Row... rows) {
        List.of(rows).forEach(row -> peers.apply(new Removed(row, cause)));
        services.publishAndNotify();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += TimeUnit.SECONDS.toNanos(1);
            var _ = services.expire(_ -> false);
            services.publishAndNotify();
        }
    }

    /** Returns the state of the backend that has the flow, or "reset" if the flow has lost it. */
    private String flow() {
        Backend backend = services.table().get().inUse(VNI.value(), "web", "a", "web.1");
        boolean isLost =
                backend == null || backend.state() == Backend.State.DRAINING && now >= backend.drainUntilNanos();
        return isLost ? "reset" : Objects.requireNonNull(backend).state().name();
    }

    private void restartQuickly() {
        add(node("a", 2));
        remove(Cause.REMOVED, backend(1, HEALTHY));
    }

    @Test
    void theFlowWaitsWhileTheNewRunAdoptsItsBackend() {
        restartQuickly();
        assertThat(flow()).isEqualTo("DRAINING");
        add(backend(2, HEALTHY.readiness(Readiness.STARTING)));
        pass(59);
        assertThat(flow()).isEqualTo("DRAINING");
        add(backend(2, HEALTHY));
        assertThat(flow()).isEqualTo("HEALTHY");
        assertThat(services.awaitsRestarts()).isFalse();

        add(backend(2, HEALTHY.state(Backend.State.UNHEALTHY)));
        assertThat(flow()).isEqualTo("reset");
    }

    @Test
    void theNewRunsBackendMayArriveBeforeItsNodeRecord() {
        add(backend(2, HEALTHY.readiness(Readiness.STARTING)));
        assertThat(flow()).isEqualTo("DRAINING");
    }

    @Test
    void aBackendThatIsNotAdoptedIsForgottenAfterAMinute() {
        restartQuickly();
        pass(60);
        assertThat(flow()).isEqualTo("reset");
        assertThat(services.expire(_ -> false)).isEmpty();
    }

    @Test
    void theFlowNeverReachesAnotherEndpointWithTheAddress() {
        restartQuickly();
        add(endpoint("b", 1, "other", BACKEND, ServiceRole.of("db", 1)));
        assertThat(flow()).isEqualTo("reset");
    }

    @Test
    void aNodeThatLeavesResetsTheFlowAtOnceAlsoAfterARestart() {
        restartQuickly();
        remove(Cause.OWNER_LEFT, node("a", 2));
        assertThat(flow()).isEqualTo("reset");
    }

    @Test
    void aBackendThatItsRunningNodeWithdrawsLosesTheFlowAtOnce() {
        remove(Cause.REMOVED, backend(1, HEALTHY));
        assertThat(flow()).isEqualTo("reset");
    }

    @Test
    void aSilentHostHasTheUsualGracePeriod() {
        remove(Cause.OWNER_FAILED, node("a", 1), backend(1, HEALTHY));
        pass(14);
        assertThat(flow()).isEqualTo("DRAINING");
        pass(1);
        assertThat(flow()).isEqualTo("reset");
    }

    @Test
    void aHostThatRefusesTheGossipPortHasAMinute() {
        remove(Cause.OWNER_FAILED, node("a", 1), backend(1, HEALTHY));
        services.suspected().awaitRestart("a", new EndpointRecord(VNI, 0, List.of(BACKEND), HEALTHY), now);
        pass(59);
        assertThat(flow()).isEqualTo("DRAINING");
        pass(1);
        assertThat(flow()).isEqualTo("reset");
    }

    @Test
    void anAnnouncedRestartHasAMinuteAndThenTimeForTheAdoption() {
        add(backend(1, HEALTHY.restarting()));
        assertThat(flow()).isEqualTo("DRAINING");
        remove(Cause.OWNER_FAILED, node("a", 1), backend(1, HEALTHY.restarting()));
        pass(59);
        add(node("a", 2));
        peers.discardRetained(EndpointRecord.TABLE, "a");
        pass(30);
        add(backend(2, HEALTHY));
        assertThat(flow()).isEqualTo("HEALTHY");
    }
}
