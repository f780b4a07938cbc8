package io.dunlin.node.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class WorkloadNetworksTest {
    private static final Vni FRONT = new Vni(1);
    private static final Vni BACK = new Vni(2);
    private static final EndpointSpec IN_FRONT =
            EndpointSpec.named("app").address("10.1.0.2").namespace("/run/netns/app");
    private static final EndpointSpec IN_BACK =
            EndpointSpec.named("app").address("10.2.0.2").namespace("/run/netns/app");

    private final WorkloadNetworks workloads = new WorkloadNetworks();

    private List<Vni> besides(Vni network, String address) {
        return workloads.otherNetworks(network, IpAddress.parse(address));
    }

    @Test
    void endpointsOfOneNamespaceAreOneWorkloadForAsLongAsBothAreThere() {
        workloads.attached(FRONT, IN_FRONT);
        assertThat(workloads.hasOnlyPlainWorkloads()).isTrue();
        workloads.attached(BACK, IN_BACK);
        assertThat(workloads.hasOnlyPlainWorkloads()).isFalse();
        assertThat(besides(FRONT, "10.1.0.2")).containsExactly(BACK);
        assertThat(besides(BACK, "10.2.0.2")).containsExactly(FRONT);
        assertThat(besides(BACK, "10.1.0.2")).as("nobody's in that network").isEmpty();
        workloads.detached(FRONT, IN_FRONT);
        assertThat(workloads.hasOnlyPlainWorkloads()).isTrue();
        workloads.attached(FRONT, IN_FRONT);
        assertThat(besides(BACK, "10.2.0.2")).containsExactly(FRONT);
    }

    @Test
    void endpointsOfOtherNamespacesOrOfNoneHaveNothingInCommon() {
        workloads.attached(FRONT, IN_FRONT);
        workloads.attached(BACK, IN_BACK.namespace("/run/netns/db"));
        workloads.attached(FRONT, EndpointSpec.named("one").address("10.1.0.3").inMemory());
        workloads.attached(BACK, EndpointSpec.named("two").address("10.2.0.3").inMemory());
        assertThat(workloads.hasOnlyPlainWorkloads()).isTrue();
    }

    @Test
    void theNamesOfAllItsNetworksAreOneZoneThatIsMadeOnceForEachDirectory() {
        workloads.attached(FRONT, IN_FRONT);
        workloads.attached(BACK, IN_BACK);
        var first = ServiceDirectory.of(ServiceTable.empty("n")).with(edit -> {
            edit.putZone(FRONT, ZoneSpec.named("front"));
            edit.putZone(BACK, ZoneSpec.named("back"));
        });
        var next = first.with(edit -> edit.putZone(BACK, ZoneSpec.named("other")));
        Zone zone = zoneOfApp(first);
        assertThat(zone).isNotSameAs(first.zone(FRONT.value())).isSameAs(zoneOfApp(first));
        assertThat(zoneOfApp(next)).isNotSameAs(zone);
    }

    private Zone zoneOfApp(ServiceDirectory directory) {
        Zone front = Objects.requireNonNull(directory.zone(FRONT.value()));
        return workloads.zoneOf(IpAddress.parse("10.1.0.2"), FRONT.value(), front, directory);
    }
}
