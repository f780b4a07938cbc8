package io.dunlin.node.state.services;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import io.dunlin.node.syntax.StoredRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A complete revision of a service's policy.
 *
 * @param rows the encoded parts as their writer made them, so that passing them on loses no field of a later version
 * @param unknownRules the number of rules that this version cannot parse, and that therefore allow nothing
 * @param history see {@link PolicyRecord#history}
 */
record PolicyRevision(Revision revision, AccessPolicy policy, List<Bytes> rows, int unknownRules, List<Long> history) {
    PolicyRevision {
        rows = List.copyOf(rows);
    }

    static PolicyRevision of(Revision revision, AccessPolicy policy, List<Long> history) {
        List<Bytes> rows = PolicyRecord.split(revision, policy, history).stream()
                .map(PolicyRecord::encode)
                .toList();
        return new PolicyRevision(revision, policy, rows, 0, history);
    }

    /** Returns the history of a command's revision, given the one that it replaces. */
    static List<Long> historyAfter(@Nullable PolicyRevision base) {
        return base == null
                ? List.of(0L)
                : Stream.concat(Stream.of(base.revision.id()), base.history.stream())
                        .limit(PolicyRecord.MAX_HISTORY)
                        .toList();
    }

    /** Returns whether commands made both revisions, and this one's writer provably did not know the other. */
    boolean overrides(PolicyRevision other) {
        long id = other.revision.id();
        return !other.history.isEmpty() && !history.isEmpty() && !history.contains(id) && history.getLast() < id;
    }

    /**
     * Assembles a revision from the rows of one node. Returns empty if a part is missing, malformed or of another
     * revision, so that a change takes effect as a whole or not at all.
     *
     * @param parts returns the row with a given index, or null if there is none
     */
    static Optional<PolicyRevision> assemble(Revision revision, IntFunction<@Nullable Bytes> parts) {
        var rows = new ArrayList<Bytes>();
        var texts = new ArrayList<String>();
        PolicyRecord first = null;
        do {
            Bytes row = parts.apply(rows.size());
            PolicyRecord part = row == null ? null : PolicyRecord.decode(row).orElse(null);
            if (row == null || part == null || !part.revision().equals(revision) || part.part() != rows.size()) {
                return Optional.empty();
            }
            first = first == null ? part : first;
            rows.add(row);
            texts.addAll(part.rules());
        } while (rows.size() < first.parts());
        return texts.size() > AccessPolicy.MAX_RULES ? Optional.empty() : Optional.of(parse(first, texts, rows));
    }

    private static PolicyRevision parse(PolicyRecord first, List<String> texts, List<Bytes> rows) {
        var rules = new ArrayList<AccessRule>();
        int unknown = 0;
        for (String text : texts) {
            try {
                rules.add(StoredRule.parse(text));
            } catch (IllegalArgumentException _) {
                unknown++;
            }
        }
        AccessPolicy policy = texts.isEmpty() ? AccessPolicy.OPEN : AccessPolicy.of(rules);
        return new PolicyRevision(
                first.revision(), first.isAudit() ? policy.audit() : policy, rows, unknown, first.history());
    }

    /** Returns an estimate of the memory that this revision uses, in bytes. */
    long weight() {
        return 256L * (1 + policy.rules().size())
                + 32L * history.size()
                + 3L * rows.stream().mapToInt(Bytes::length).sum();
    }
}
