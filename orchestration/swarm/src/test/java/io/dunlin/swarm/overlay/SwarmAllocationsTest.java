package io.dunlin.swarm.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.managers.Admission;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which announcements a node accepts from others on the ingress network, where every node has an endpoint. */
class SwarmAllocationsTest {
    private static final Vni VNI = new Vni(5000);

    private final MemoryManagers managers =
            new MemoryManagers(Host.of(Clock.systemUTC(), new SecureRandom()), IpamConfig.defaults(), 4789);
    private MemoryClusterMember observer;
    private MemoryClusterMember worker;
    private IpAddress workersAddress;
    private ServiceSpec web;
    private SwarmAllocations latest = SwarmAllocations.NONE;

    private MemoryClusterMember join(String name, Role role) throws IOException {
        return managers.join(name, new InetSocketAddress("198.18.0.1", 2377), role);
    }

    private void apply(Command command) throws IOException {
        assertThat(observer.change(command)).isEqualTo(Outcome.DONE);
    }

    private Allocations allocations() {
        latest = latest.update(observer.assignments(), new ParsedServices());
        return latest;
    }

    private boolean mayUse(String node, IpAddress address) {
        var announced = Admission.announced("ingress-" + node, List.of(), Map.of());
        return allocations().admit(node, VNI, List.of(address), announced).isPresent();
    }

    /** Assigns the task {@code Web.1.t} to the worker, and returns its address. */
    private IpAddress startTask() throws IOException {
        apply(new Command.PlanTasks(0, List.of(TaskEntry.of("t", "s", 1, worker.node(), "")), List.of()));
        apply(new Command.Attach("n", worker.node(), "Web.1.t", List.of()));
        return IpamAddresses.ip(observer.requireManager()
                .read(state -> state.addresses("n", worker.node(), "Web.1.t"))
                .getFirst());
    }

    private List<String> servicesAt(IpAddress address) {
        var announced = Admission.announced("Web.1.t", List.of("WEB", "unmanaged"), Map.of());
        return allocations()
                .admit("worker", VNI, List.of(address), announced)
                .orElseThrow()
                .services();
    }

    @BeforeEach
    void twoNodesAndAService() throws IOException {
        observer = join("observer", Role.MANAGER);
        worker = join("worker", Role.WORKER);
        var _ = join("outsider", Role.WORKER);
        apply(new Command.RaiseLevel(ClusterState.TASKS_LEVEL));
        apply(new Command.CreateNetwork(NetworkEntry.of("n", "ingress")
                .withAllocation(VNI.value(), List.of())
                .ingress()));
        apply(new Command.CreateService(
                ServiceCodec.entry("s", "n", ServiceSpec.named("Web").port(80))));
        apply(new Command.Attach("n", observer.node(), "ingress-observer", List.of()));
        apply(new Command.Attach("n", worker.node(), "ingress-worker", List.of()));
        workersAddress = IpamAddresses.ip(worker.assignments()
                .orElseThrow()
                .view()
                .endpoints()
                .getFirst()
                .addresses()
                .getFirst());
        web = ServiceCodec.spec(
                observer.assignments().orElseThrow().view().services().getFirst());
    }

    @Test
    void onlyWhatHasChangedNeedsAnotherCheck() throws IOException {
        Allocations first = allocations();
        assertThat(first.agreesOnEndpoints(SwarmAllocations.NONE, "worker")).isFalse();
        assertThat(first.agreesOnService(SwarmAllocations.NONE, VNI, "web")).isFalse();

        apply(new Command.Detach("n", worker.node(), "ingress-worker"));
        Allocations second = allocations();
        assertThat(second.agreesOnEndpoints(first, "worker")).isFalse();
        assertThat(second.agreesOnEndpoints(first, "observer")).isTrue();
        assertThat(second.agreesOnService(first, VNI, "web")).isTrue();
        assertThat(second.agreesOnService(first, VNI, "unmanaged")).isFalse();

        apply(new Command.RemoveService("s"));
        assertThat(allocations().agreesOnService(second, VNI, "web")).isFalse();
        assertThat(allocations().agreesOnEndpoints(second, "observer")).isTrue();
    }

    @Test
    void aNodeMayUseOnlyItsOwnAddresses() throws IOException {
        assertThat(mayUse("worker", workersAddress)).isTrue();
        assertThat(mayUse("outsider", workersAddress)).isFalse();
        assertThat(mayUse("worker", web.vips().getFirst())).isFalse();

        apply(new Command.RemoveNode(worker.node(), true));
        assertThat(mayUse("worker", workersAddress)).isFalse();
    }

    @Test
    void aNodeIsABackendFromTheAssignmentOfItsTaskUntilThatHasDrained() throws IOException {
        IpAddress address = startTask();
        assertThat(servicesAt(address)).containsExactly("WEB");

        apply(new Command.PlanTasks(1, List.of(), List.of("t")));
        assertThat(servicesAt(address)).containsExactly("WEB");

        apply(new Command.ReportTasks(worker.node(), List.of(new TaskReport("t", TaskPhase.ENDED, ""))));
        assertThat(servicesAt(address)).isEmpty();
    }

    @Test
    void aServiceOfTheManagersCanBeRepeatedButNotRedefined() {
        assertThat(allocations().mayDefine("worker", VNI, web)).isTrue();
        assertThat(allocations().mayDefine("worker", VNI, web.port(81))).isFalse();
        assertThat(allocations()
                        .mayDefine("worker", VNI, ServiceSpec.named("WEB").dnsRoundRobin()))
                .isFalse();
    }

    @Test
    void anotherServiceNeedsAMemberOfAnAttachableNetworkAndAFreeVirtualIp() throws IOException {
        ServiceSpec own = ServiceSpec.named("own");
        assertThat(allocations().mayDefine("worker", VNI, own.vip("10.0.0.200")))
                .isFalse();

        var shared = new Vni(5001);
        apply(new Command.CreateNetwork(NetworkEntry.of("m", "shared").withAllocation(shared.value(), List.of())));
        apply(new Command.CreateService(ServiceCodec.entry("v", "m", ServiceSpec.named("managed"))));
        apply(new Command.Attach("m", observer.node(), "one", List.of()));
        apply(new Command.Attach("m", worker.node(), "two", List.of()));
        assertThat(allocations().mayDefine("worker", shared, own.vip("10.0.1.200")))
                .isTrue();
        assertThat(allocations().mayDefine("outsider", shared, own.vip("10.0.1.200")))
                .isFalse();
        List<Address> taken = observer.requireManager()
                .read(state -> List.of(
                        state.addresses("m", worker.node(), "two").getFirst(),
                        state.service("v").orElseThrow().vips().getFirst()));
        for (Address address : taken) {
            assertThat(allocations().mayDefine("worker", shared, own.vip(address.toString())))
                    .isFalse();
        }
    }

    @Test
    void grantsAreRetainedUntilAnAddressOrATaskIsTakenAway() throws IOException {
        var _ = startTask();
        Allocations first = allocations();
        apply(new Command.CreateService(ServiceCodec.entry("v", "n", ServiceSpec.named("other"))));
        assertThat(allocations().retainsGrants(SwarmAllocations.NONE, "worker")).isFalse();
        assertThat(allocations().retainsGrants(first, "worker")).isTrue();

        apply(new Command.PlanTasks(1, List.of(), List.of("t")));
        apply(new Command.ReportTasks(worker.node(), List.of(new TaskReport("t", TaskPhase.ENDED, ""))));
        Allocations shrunk = allocations();
        assertThat(shrunk.retainsGrants(first, "worker")).isFalse();

        apply(new Command.Detach("n", worker.node(), "Web.1.t"));
        assertThat(allocations().retainsGrants(shrunk, "worker")).isFalse();
    }
}
