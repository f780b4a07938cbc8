package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import io.dunlin.vxlan.wire.Vni;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the replicas of several nodes on one table, which stands for gossip that has converged. */
class GossipedPoliciesTest {
    private static final Vni VNI = new Vni(4096);
    private static final AccessPolicy API = AccessPolicy.allowFrom("api");
    private static final AccessPolicy WEB = AccessPolicy.allowFrom("web").audit();

    private final TreeSet<Row> table = new TreeSet<>(
            Comparator.comparing(Row::key).thenComparingLong(Row::generation).thenComparing(Row::owner));
    private final Map<GossipedPolicies, String> names = new LinkedHashMap<>();
    private final Set<String> suspects = new HashSet<>();
    private final GossipedPolicies one = node("n1");
    private final GossipedPolicies two = node("n2");
    private int writes;
    private long now;

    private GossipedPolicies node(String name) {
        var node = new GossipedPolicies(name, VNI, (key, value) -> write(name, key, value));
        names.put(node, name);
        return node;
    }

    private void leave(GossipedPolicies node) {
        node.withdraw();
        names.remove(node);
    }

    /** The nodes have one generation, so their names order them. */
    private Seniority seniority(GossipedPolicies node) {
        List<Row> attached = names.values().stream()
                .map(name -> new Row("network", "net", Bytes.EMPTY, name, 1, 1))
                .toList();
        return new Seniority(Objects.requireNonNull(names.get(node)), 1, attached, name -> !suspects.contains(name));
    }

    /** Lets all nodes react to the same state of the table, until it no longer changes. */
    private void settle() {
        int before;
        do {
            before = writes;
            var snapshot = new TreeSet<>(table);
            names.keySet().forEach(node -> learn(node, snapshot));
        } while (writes != before);
    }

    private void learn(GossipedPolicies node, SortedSet<Row> snapshot) {
        var _ = node.learn(snapshot, "local"::equals);
        var _ = node.review(snapshot, "local"::equals, seniority(node), now);
    }

    private void write(String owner, String key, @Nullable Bytes value) {
        var row = new Row(PolicyRecord.TABLE, key, value == null ? Bytes.EMPTY : value, owner, 1, 1);
        table.remove(row);
        if (value != null) {
            table.add(row);
        }
        writes++;
    }

    private GossipedPolicies learn(GossipedPolicies node) {
        learn(node, new TreeSet<>(table));
        return node;
    }

    private static AccessPolicy large(String prefix) {
        return AccessPolicy.allowFrom(IntStream.range(0, AccessPolicy.MAX_RULES)
                .mapToObj(i -> "endpoint=" + prefix + "-with-a-rather-long-name-" + i)
                .toArray(String[]::new));
    }

    @Test
    void aChangeWinsEvenIfTheWritersClockIsBehind() {
        one.set("db", API, 5000);
        learn(two).set("db", WEB, 10);
        assertThat(learn(one).get("db")).isEqualTo(WEB);
        assertThat(learn(two).get("db")).isEqualTo(WEB);
    }

    @Test
    void concurrentChangesConverge() {
        one.set("db", API, 5000);
        two.set("db", WEB, 5000);
        assertThat(learn(one).get("db")).isEqualTo(learn(two).get("db")).isEqualTo(WEB);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "true, 5"})
    void aCommandThatLosesInAPartitionIsReportedOnItsNode(boolean hadRules, int otherCommands) {
        if (hadRules) {
            two.set("db", AccessPolicy.allowFrom("old"), 1);
            settle();
        }
        one.setByCommand("db", API, 10);
        for (int i = 0; i < otherCommands; i++) {
            two.setByCommand("db", WEB, 20 + i);
        }
        settle();
        assertThat(one.faults()).singleElement().asString().contains("node n2", "service db");
        assertThat(two.faults()).isEmpty();

        one.setByCommand("db", API, 30);
        settle();
        assertThat(one.faults()).isEmpty();
        assertThat(two.faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, PolicyRecord.MAX_HISTORY, PolicyRecord.MAX_HISTORY + 1})
    void aCommandThatLaterOnesHaveBuiltOnIsNotReported(int laterCommands) {
        one.setByCommand("db", API, 10);
        learn(two);
        for (int i = 0; i < laterCommands; i++) {
            two.setByCommand("db", WEB, 20 + i);
        }
        assertThat(learn(one).get("db")).isEqualTo(WEB);
        assertThat(one.faults()).isEmpty();
    }

    @Test
    void aPolicyOutlivesItsWriterAndReachesLaterNodes() {
        one.set("db", API, 1);
        learn(two);
        leave(one);
        learn(two);
        assertThat(table).extracting(Row::owner).containsExactly("n2");
        assertThat(learn(two).get("db")).isEqualTo(API);
        assertThat(learn(node("n1")).get("db")).isEqualTo(API);
    }

    @Test
    void onlyTheLongestRunningNodeAndTheBackendsKeepAnnouncing() {
        GossipedPolicies three = node("n3");
        three.set("db", API, 1);
        three.set("local", API, 1);
        settle();
        assertThat(table)
                .extracting(row -> row.owner() + " " + row.key())
                .containsExactly("n1 4096/db/0", "n1 4096/local/0", "n2 4096/local/0", "n3 4096/local/0");
    }

    @Test
    void aRollingUpdateLosesNoPolicyAndMovesEachOncePerStep() {
        IntStream.range(10, 30).forEach(i -> node("n3" + i));
        IntStream.range(0, 10).forEach(i -> two.set("s" + i, API, 1));
        settle();
        for (int i = 30; i < 60; i++) {
            leave(names.keySet().iterator().next());
            GossipedPolicies newcomer = node("n3" + i);
            writes = 0;
            settle();
            assertThat(writes).isEqualTo(10);
            assertThat(table).hasSize(10);
            assertThat(newcomer.services()).hasSize(10);
        }
    }

    @Test
    void aSuspectedNodeIsNotReliedOn() {
        one.set("db", API, 1);
        settle();
        assertThat(two.needsReview(seniority(two))).isFalse();
        suspects.add("n1");
        assertThat(two.needsReview(seniority(two))).isTrue();
        settle();
        assertThat(table).extracting(Row::owner).containsExactly("n1", "n2");
        suspects.clear();
        settle();
        assertThat(table).extracting(Row::owner).containsExactly("n1");
    }

    @Test
    void aPolicyThatTheLongestRunningNodeHasMissedIsAnnouncedByTheNext() {
        one.set("db", API, 1);
        settle();
        leave(one);
        GossipedPolicies ignorant = node("n0");
        settle();
        assertThat(table).isEmpty();
        now += PolicyAnnouncements.TURN.toNanos();
        settle();
        assertThat(ignorant.get("db")).isEqualTo(API);
        assertThat(table).extracting(Row::owner).containsExactly("n0");
    }

    @Test
    void aWriterAnnouncesUntilAnotherNodeHasAllParts() {
        two.set("db", large("x"), 1);
        int parts = table.size();
        write("n1", table.first().key(), table.first().value());
        learn(two);
        assertThat(table).hasSize(parts + 1);
    }

    @Test
    void aNodesOwnPolicyIsReadableButNeverAdopted() {
        var own = new OwnPolicies("n2", VNI, (key, value) -> write("n2", key, value));
        own.set("db", large("x"));
        assertThat(OwnPolicies.announcedBy("n2", VNI, "db", table)).contains(large("x"));
        assertThat(learn(one).services()).isEmpty();
        assertThat(one.faults()).isEmpty();
        own.set("db", WEB);
        own.withdraw();
        assertThat(table).isEmpty();
    }

    @Test
    void aRemovalReachesANodeThatWasPartitioned() {
        one.set("db", API, 1);
        learn(two);
        one.set("db", AccessPolicy.OPEN, 2);
        GossipedPolicies three = learn(node("n3"));
        leave(one);
        suspects.add("n2");
        assertThat(learn(three).get("db")).isEqualTo(AccessPolicy.OPEN);
        assertThat(learn(two).get("db")).isEqualTo(AccessPolicy.OPEN);
    }

    @Test
    void aPolicyOfSeveralRowsChangesAsAWhole() {
        one.set("db", large("old"), 1);
        assertThat(learn(two).get("db")).isEqualTo(large("old"));
        List<PolicyRecord> parts = PolicyRecord.split(new Revision(2, "n1"), large("new"), List.of());
        assertThat(parts).hasSizeGreaterThan(2);
        for (PolicyRecord part : parts) {
            assertThat(learn(two).get("db")).isEqualTo(large("old"));
            write("n1", PolicyRecord.key(VNI, "db", part.part()), part.encode());
        }
        assertThat(learn(two).get("db")).isEqualTo(large("new"));

        two.set("db", API, 3);
        learn(one);
        assertThat(table).extracting(Row::key).containsExactly("4096/db/0", "4096/db/0");
    }

    @Test
    void unknownRulesAllowNothingAndArePassedOnUnchanged() {
        Bytes future = new PolicyRecord(new Revision(1, "n9"), false, 0, 1, List.of("country=is"), List.of()).encode();
        write("n9", "4096/db/0", future);
        assertThat(learn(one).get("db")).hasToString("allow from nobody");
        assertThat(one.faults()).singleElement().asString().contains("service db", "upgrade this node");
        assertThat(table).extracting(Row::value).containsExactly(future, future);
    }

    @Test
    void malformedRowsAndOtherNetworksChangeNothing() {
        one.set("db", API, 1);
        Bytes removal = new PolicyRecord(new Revision(2, "n9"), false, 0, 1, List.of(), List.of()).encode();
        write("n9", "40960/db/0", removal);
        write("n9", "4096/DB/0", removal);
        write("n9", "4096/db/0", Bytes.wrap(new byte[] {1, 2}));
        assertThat(learn(one).get("db")).isEqualTo(API);
        assertThat(one.faults()).containsExactly("node n9 announces a malformed policy, which is ignored");
        table.removeIf(row -> row.owner().equals("n9"));
        assertThat(learn(one).faults()).isEmpty();
    }

    @Test
    void onlyTheLatestRemovalsAreKeptAndTheNodesFallSilent() {
        for (int i = 0; i < GossipedPolicies.MAX_REMOVALS; i++) {
            one.set("a" + i, AccessPolicy.OPEN, i);
            two.set("b" + i, AccessPolicy.OPEN, 1000 + i);
        }
        learn(two);
        int before = writes;
        learn(two);
        assertThat(writes).isEqualTo(before);
        assertThat(learn(one).services()).hasSize(GossipedPolicies.MAX_REMOVALS).isEqualTo(two.services());
    }

    @Test
    void memoryIsBoundedExceptForThePoliciesOfLocalBackends() {
        AccessPolicy large = large("x");
        assertThatIllegalStateException()
                .isThrownBy(() -> IntStream.range(0, 1000).forEach(i -> one.set("s" + i, large, 1)))
                .withMessageContaining("remove the rules of unused services");
        two.set("local", large, 1);
        two.set("remote", large, 1);
        assertThat(learn(one).get("local")).isEqualTo(large);
        assertThat(one.get("remote")).isEqualTo(AccessPolicy.OPEN);
        assertThat(one.faults()).singleElement().asString().contains("service remote");
    }
}
