package io.dunlin.node.state.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.ClusterStats.Refusal;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.multicast.MembershipReport.Change;
import io.dunlin.node.state.multicast.MembershipReport.Kind;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests memberships on virtual time, and the rows that they are exchanged in. */
class GroupDirectoryTest {
    private static final Vni VNI = new Vni(7);
    private static final IpAddress GROUP = IpAddress.parse("239.1.2.3");
    private static final GroupRecord RECORD = new GroupRecord(VNI, GROUP);
    private static final IpAddress VTEP = IpAddress.parse("192.0.2.2");

    private final List<String> announced = new ArrayList<>();
    private final RejectionLog rejections = new RejectionLog("here");
    private final GroupDirectory directory = new GroupDirectory(
            "here", rejections, (group, hasMembers) -> announced.add((hasMembers ? "+" : "-") + group.key()));
    private final Map<String, IpAddress> vteps = new HashMap<>(Map.of("there", VTEP));
    private final GroupMember web = member("web", "10.0.0.2");
    private final GroupMember app = member("app", "10.0.0.3");

    @BeforeEach
    void attach() {
        directory.open(VNI);
        directory.attach(web);
        directory.attach(app);
    }

    private static GroupMember member(String name, String address) {
        return new GroupMember(VNI, name, List.of(IpAddress.parse(address)), new MemoryDevice(name, 1450));
    }

    private static Row row(String key, Bytes value) {
        return new Row(GroupRecord.TABLE, key, value, "there", 1, 1);
    }

    private void report(Kind kind, IpAddress group, long second) {
        directory.report(web, List.of(new Change(kind, group)), TimeUnit.SECONDS.toNanos(second));
    }

    private List<GroupMember> queriedAt(long second) {
        return directory.runTimers(TimeUnit.SECONDS.toNanos(second));
    }

    private Receivers receivers() {
        directory.publish(vteps::get);
        return Objects.requireNonNull(directory.table().receivers(VNI.value(), GROUP.high(), GROUP.low()));
    }

    private List<IpAddress> vtepsOfGroup() {
        Receivers receivers = receivers();
        return IntStream.range(0, receivers.vteps()).mapToObj(receivers::vtep).toList();
    }

    @Test
    void onlyTheFirstJoinAndTheLastLeaveOfANodeAreAnnounced() {
        directory.join(web, GROUP);
        directory.join(app, GROUP);
        directory.join(app, IpAddress.parse("224.0.0.251"));
        directory.leave(web, GROUP);
        directory.leave(web, GROUP);
        directory.detach(app);
        directory.detach(web);

        assertThat(announced).containsExactly("+7/224.0.0.1", "+7/239.1.2.3", "-7/239.1.2.3", "-7/224.0.0.1");
        assertThat(directory.table().sender(web.route().device())).isNull();
    }

    @Test
    void aPausedMemberNeitherSendsNorReceivesButKeepsItsGroups() {
        directory.join(app, GROUP);
        directory.setPaused(web, true);
        directory.join(web, GROUP);
        assertThat(receivers().members()).isEqualTo(1);
        assertThat(directory.table().sender(web.route().device())).isNull();

        directory.setPaused(web, false);
        assertThat(receivers().members()).isEqualTo(2);
        assertThat(directory.table().sender(web.route().device())).isEqualTo(web);
    }

    @Test
    void aReportSurvivesOneUnansweredQueryButNotTwo() {
        report(Kind.JOIN, GROUP, 0);
        assertThat(queriedAt(124)).isEmpty();
        assertThat(queriedAt(125)).containsExactly(web);
        assertThat(queriedAt(250)).containsExactly(web);
        report(Kind.JOIN, GROUP, 251);

        queriedAt(510);
        assertThat(receivers().members()).isEqualTo(1);
        queriedAt(511);
        assertThat(receivers().members()).isZero();
        assertThat(announced).endsWith("-7/239.1.2.3");
    }

    @Test
    void aBlockedSourceEndsTheMembershipUnlessTheHostConfirmsIt() {
        report(Kind.JOIN, GROUP, 0);
        report(Kind.BLOCK, GROUP, 10);
        assertThat(queriedAt(10)).containsExactly(web);
        report(Kind.JOIN, GROUP, 11);
        queriedAt(20);
        assertThat(receivers().members()).isEqualTo(1);

        report(Kind.BLOCK, GROUP, 20);
        queriedAt(25);
        assertThat(receivers().members()).isZero();
    }

    @Test
    void aJoinByACallOutlastsReports() {
        directory.join(web, GROUP);
        report(Kind.JOIN, GROUP, 0);
        report(Kind.LEAVE, GROUP, 1);
        queriedAt(1000);
        assertThat(receivers().members()).isEqualTo(1);
    }

    @Test
    void reportsOfTooManyGroupsAreAProblemUntilTheNextQuery() {
        for (int i = 0; i < GroupMember.MAX_GROUPS; i++) {
            report(Kind.JOIN, IpAddress.parse("239.0.0." + i), 0);
        }
        assertThat(directory.overflowing()).isEmpty();
        report(Kind.JOIN, GROUP, 0);
        assertThat(directory.overflowing()).containsExactly(web);
        assertThat(receivers().members()).isZero();

        queriedAt(125);
        assertThat(directory.overflowing()).isEmpty();
    }

    @Test
    void aReportThatArrivesAfterTheDetachIsIgnored() {
        directory.detach(web);
        report(Kind.JOIN, GROUP, 0);
        assertThat(receivers().members()).isZero();
    }

    @Test
    void aRemoteGroupFollowsItsNodesVtepAndIsRetainedWhileTheNodeHasFailed() {
        Row row = row(RECORD.key(), RECORD.encode());
        directory.put(row);
        assertThat(vtepsOfGroup()).containsExactly(VTEP);
        IpAddress moved = IpAddress.parse("192.0.2.3");
        vteps.put("there", moved);
        assertThat(vtepsOfGroup()).containsExactly(moved);

        directory.remove(row, true);
        directory.put(row);
        directory.discardRetained(GroupRecord.TABLE, "there");
        directory.remove(row, true);
        assertThat(vtepsOfGroup()).containsExactly(moved);
        directory.discardRetained(GroupRecord.TABLE, "there");
        assertThat(vtepsOfGroup()).isEmpty();
    }

    @Test
    void aStaticVtepGetsOneCopyOfEveryGroupUntilItsLastEndpointIsRemoved() {
        directory.setStatic(VNI, VTEP, "one", true);
        directory.setStatic(VNI, VTEP, "two", true);
        assertThat(vtepsOfGroup()).containsExactly(VTEP);
        Row row = row(RECORD.key(), RECORD.encode());
        directory.put(row);
        assertThat(vtepsOfGroup()).containsExactly(VTEP);

        directory.remove(row, false);
        directory.setStatic(VNI, VTEP, "one", false);
        assertThat(vtepsOfGroup()).containsExactly(VTEP);
        directory.setStatic(VNI, VTEP, "two", false);
        assertThat(vtepsOfGroup()).isEmpty();
    }

    @Test
    void invalidRowsAreCountedAndLaterVersionsAreAccepted() {
        byte[] value = RECORD.encode().array();
        assertThat(HexFormat.of().formatHex(value)).isEqualTo("010000070104ef010203");
        for (int length = 0; length < value.length; length++) {
            directory.put(row(RECORD.key(), Bytes.wrap(Arrays.copyOf(value, length))));
        }
        directory.put(row("7/239.9.9.9", RECORD.encode()));
        var unspecified = new GroupRecord(VNI, GroupTable.OTHER_GROUPS);
        directory.put(row(unspecified.key(), unspecified.encode()));
        assertThat(vtepsOfGroup()).isEmpty();
        assertThat(rejections.counts()).isEqualTo(Map.of(Refusal.MALFORMED, 10L, Refusal.KEY, 2L));

        directory.put(row(RECORD.key(), Bytes.wrap(HexFormat.of().parseHex("020000070104ef010203ffff"))));
        assertThat(vtepsOfGroup()).containsExactly(VTEP);
    }
}
