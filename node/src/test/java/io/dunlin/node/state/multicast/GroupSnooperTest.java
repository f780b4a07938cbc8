package io.dunlin.node.state.multicast;

import static io.dunlin.testkit.Await.await;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupSnooperTest {
    private final GroupDirectory directory = new GroupDirectory("n", new RejectionLog("n"), (_, _) -> {});
    private final GroupSnooper snooper = new GroupSnooper("n", directory, (_, _) -> {}, () -> 0, new ErrorLog("n"));

    private GroupMember attach(int vni, int number) {
        var addresses = List.of(IpAddress.parse("10.0.0." + (10 + number)));
        var member = new GroupMember(new Vni(vni), "e" + number, addresses, new MemoryDevice("e" + number, 1450));
        directory.attach(member);
        return member;
    }

    private static List<MembershipReport.Change> join(IpAddress group) {
        return List.of(new MembershipReport.Change(MembershipReport.Kind.JOIN, group));
    }

    @Test
    void aJoinIsAppliedWhileTwentyEndpointsOfAnotherNetworkSendAllTheReportsTheyMay() {
        IpAddress group = IpAddress.parse("239.0.0.1");
        GroupMember quiet = attach(7, 0);
        try {
            List<GroupMember> greedy =
                    IntStream.range(0, 20).mapToObj(i -> attach(8, i)).toList();
            synchronized (directory) { // The snooper's thread waits for this, so its queue fills.
                for (int i = 0; i < greedy.size() * GroupMember.RECORD_BURST; i++) {
                    snooper.submit(greedy.get(i / GroupMember.RECORD_BURST), join(group));
                }
                snooper.submit(quiet, join(group));
            }
            await(() -> directory.groupsOf(quiet).contains(group));

            snooper.submit(greedy.getLast(), join(group)); // The network's share is free again.
            await(() -> directory.groupsOf(greedy.getLast()).contains(group));
        } finally {
            snooper.stop();
        }
    }
}
