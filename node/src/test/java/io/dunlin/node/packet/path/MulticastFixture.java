package io.dunlin.node.packet.path;

import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.multicast.GroupDirectory;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.stream.Stream;

/** Enables multicast in one network of a {@link PathFixture}. Reports take effect at once, on the test thread. */
final class MulticastFixture {
    final GroupDirectory directory = new GroupDirectory("bench", new RejectionLog("bench"), (_, _) -> {});
    private final PathFixture node;
    private final Vni vni;

    MulticastFixture(PathFixture node, int vni) {
        this.node = node;
        this.vni = new Vni(vni);
        directory.open(this.vni);
        var shared = new MulticastStage.Shared(
                directory.table(), (member, changes) -> directory.report(member, changes, node.now), node.limits);
        node.inbound.enableMulticast(node.outbound.enableMulticast(shared));
    }

    /** Attaches one of the fixture's devices. */
    GroupMember attach(String device, String... addresses) {
        List<IpAddress> parsed = Stream.of(addresses).map(IpAddress::parse).toList();
        var member = new GroupMember(vni, device, parsed, node.device(device));
        directory.attach(member);
        return member;
    }

    void join(GroupMember member, String... groups) {
        for (String group : groups) {
            directory.join(member, IpAddress.parse(group));
        }
    }

    /** Sends all groups to a VTEP. */
    MulticastFixture sendTo(IpAddress vtep) {
        directory.setStatic(vni, vtep, "remote", true);
        return this;
    }
}
