package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.vxlan.wire.Vni;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PolicyDigestsTest {
    private static final Vni VNI = new Vni(4096);
    private static final AccessPolicy API = AccessPolicy.allowFrom("api");

    private final TreeSet<Row> table = new TreeSet<>(
            Comparator.comparing(Row::key).thenComparingLong(Row::generation).thenComparing(Row::owner));
    private final Set<String> suspects = new HashSet<>();
    private final GossipedPolicies senior = new GossipedPolicies("senior", VNI, announcer("senior"));
    private final PolicyDigests ofSenior = new PolicyDigests("senior", VNI, senior, announcer("senior"));
    private final GossipedPolicies newcomer = new GossipedPolicies("newcomer", VNI, announcer("newcomer"));
    private final PolicyDigests ofNewcomer = new PolicyDigests("newcomer", VNI, newcomer, announcer("newcomer"));

    private GossipedPolicies.Announcer announcer(String owner) {
        return (key, value) -> {
            var row = new Row(PolicyRecord.TABLE, key, value == null ? Bytes.EMPTY : value, owner, 1, 1);
            table.remove(row);
            if (value != null) {
                table.add(row);
            }
        };
    }

    private void set(String service, AccessPolicy policy) {
        senior.set(service, policy, 1);
        ofSenior.announce();
    }

    private boolean isBehind() {
        return ofNewcomer.differFromAll(
                table, new Seniority("newcomer", 2, List.of(), name -> !suspects.contains(name)));
    }

    private void learn() {
        var _ = newcomer.learn(new TreeSet<>(table), _ -> false);
    }

    @Test
    void aNewcomerIsBehindUntilItHasTheLatestRevisionOfEveryService() {
        assertThat(isBehind()).isFalse();
        for (String service : List.of("db", "web", "db")) {
            set(service, API);
            assertThat(isBehind()).isTrue();
            learn();
            assertThat(isBehind()).isFalse();
        }
        assertThat(newcomer.faults()).isEmpty();
    }

    @Test
    void removedRulesDoNotCount() {
        set("db", API);
        learn();
        set("web", API);
        set("web", AccessPolicy.OPEN);
        assertThat(isBehind()).isFalse();

        set("db", AccessPolicy.OPEN);
        assertThat(table).extracting(Row::key).doesNotContain(PolicyRecord.digestKey(VNI));
    }

    @Test
    void nobodyWaitsForANodeThatIsSuspectedOrHasLeft() {
        set("db", API);
        suspects.add("senior");
        assertThat(isBehind()).isFalse();

        suspects.clear();
        ofSenior.withdraw();
        assertThat(isBehind()).isFalse();
    }
}
