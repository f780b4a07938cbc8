package io.dunlin.node.managers;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.node.Problem;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.HealthRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The gossip table through which the nodes of a swarm tell the managers their problems (docs/adr/0149). Thread-safe. */
public final class HealthTable {
    private static final String SELF = "this node";

    private final ClusterMember member;
    private final Table table;

    public HealthTable(ClusterMember member) {
        this.member = member;
        this.table = member.table(HealthRecord.TABLE);
    }

    /** Replaces this node's problems. */
    public void announce(List<Problem> problems) {
        if (problems.isEmpty()) {
            member.remove(table, member.config().name());
        } else {
            member.put(table, member.config().name(), new HealthRecord(problems, 0).encode());
        }
    }

    /** Returns the problems of the other live nodes that have any, by their names in gossip. */
    public SortedMap<String, List<Problem>> others() {
        var all = new TreeMap<String, List<Problem>>();
        for (Row row : table.rows()) {
            if (row.key().equals(row.owner())
                    && !row.owner().equals(member.config().name())) {
                all.put(
                        row.owner(),
                        HealthRecord.decode(row.value())
                                .map(HealthTable::problemsOf)
                                .orElse(List.of(
                                        new Problem(Problem.ERROR, SELF, "its report of problems cannot be read"))));
            }
        }
        return all;
    }

    private static List<Problem> problemsOf(HealthRecord record) {
        var problems = new ArrayList<>(record.problems());
        if (record.omitted() > 0) {
            problems.add(new Problem(
                    Problem.NODE,
                    "further problems",
                    "\"overlay-node status\" on that host lists " + record.omitted() + " more"));
        }
        return problems;
    }
}
