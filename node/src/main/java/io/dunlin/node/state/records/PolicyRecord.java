package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.syntax.StoredRule;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One part of a service's access policy: a row in the gossip table {@value #TABLE}, keyed by
 * {@code VNI/service/part}. A policy has several parts if its rules do not fit in one row.
 * <pre>
 * version (1) │ revision: time (6), writer: length (1), name │ flags (1): 1 audit │ part (1), from 0 │ parts (1)
 * rules: count (2), each: length (1), text
 * from version 2: history: count (1), each: ID of a revision (8)
 * </pre>
 *
 * <p>Later versions only append fields, so an older reader decodes the fields that it knows and skips the rest. Rules
 * travel as text, so that a reader can skip a kind of rule that it does not know. A policy without rules records the
 * removal of earlier rules.
 *
 * @param part the index of this part
 * @param parts the number of parts, 1 to {@value #MAX_PARTS}
 * @param history if a command made the revision, the {@linkplain Revision#id IDs} of those that it descends from, newest
 *     first and up to {@value #MAX_HISTORY}; 0 stands for none. A record without a history has version 1
 */
public record PolicyRecord(
        Revision revision, boolean isAudit, int part, int parts, List<String> rules, List<Long> history) {
    public static final String TABLE = "policy";

    /** The maximum number of parts, which is enough for the longest policy. */
    public static final int MAX_PARTS = 32;

    public static final int MAX_HISTORY = 32;

    /** The space for rules in a row of 16 KiB. The remainder is for the header, and for the fields of later versions. */
    private static final int MAX_RULE_BYTES = 15 * 1024;

    private static final int VERSION = 1;
    private static final int VERSION_WITH_HISTORY = 2;
    private static final int AUDIT = 1;
    private static final int TIME_BYTES = 6;
    private static final long MAX_TIME = (1L << Byte.SIZE * TIME_BYTES) - 1;

    /**
     * The identity of one change of a policy. The greater revision wins, in the same way on every node.
     *
     * @param time the writer's clock in milliseconds since the epoch, or more if the previous revision required it
     * @param writer the node on which the change was made
     */
    public record Revision(long time, String writer) implements Comparable<Revision> {
        private static final int WRITER_BITS = 15;
        private static final Comparator<Revision> ORDER =
                Comparator.comparingLong(Revision::time).thenComparing(Revision::writer);

        public Revision {
            if (time < 0 || time > MAX_TIME) {
                throw new IllegalArgumentException("invalid time " + time + " of a policy: expected 0 to " + MAX_TIME
                        + "; check the nodes' clocks");
            }
        }

        /** Returns a short identifier, which grows with the time. */
        public long id() {
            return time << WRITER_BITS | writer.hashCode() & (1 << WRITER_BITS) - 1;
        }

        RecordWriter write(RecordWriter out) {
            return out.number(time, TIME_BYTES).string(writer);
        }

        static Revision read(RecordReader in) {
            return new Revision(in.number(TIME_BYTES), in.string());
        }

        @Override
        public int compareTo(Revision other) {
            return ORDER.compare(this, other);
        }
    }

    public PolicyRecord {
        rules = List.copyOf(rules);
        history = List.copyOf(history);
    }

    /** Splits a policy into parts that each fit in a row. There is at least one. */
    public static List<PolicyRecord> split(Revision revision, AccessPolicy policy, List<Long> history) {
        var groups = new ArrayList<List<String>>(List.of(new ArrayList<>()));
        int bytes = 0;
        for (AccessRule rule : policy.rules()) {
            String text = StoredRule.format(rule);
            if (bytes + 1 + text.length() > MAX_RULE_BYTES) {
                groups.add(new ArrayList<>());
                bytes = 0;
            }
            groups.getLast().add(text);
            bytes += 1 + text.length();
        }
        var records = new ArrayList<PolicyRecord>();
        for (List<String> group : groups) {
            records.add(new PolicyRecord(revision, policy.isAudit(), records.size(), groups.size(), group, history));
        }
        return records;
    }

    /** Returns the key of a part, given the service's name in lower case. */
    public static String key(Vni vni, String service, int part) {
        return RowKey.of(vni, service + "/" + part);
    }

    /** Returns the key of a part of a node's own policy. No version takes such a row for a shared policy. */
    public static String ownKey(Vni vni, String service, int part) {
        return key(vni, service, part) + "/own";
    }

    /** Returns the key of a node's digest of the shared policies. No version takes such a row for a policy. */
    public static String digestKey(Vni vni) {
        return RowKey.of(vni, "/digest");
    }

    /** Returns the service whose first part has this key, or empty for any other key. */
    public static Optional<String> serviceOfFirstPart(String key) {
        String name = RowKey.name(key);
        return name.endsWith("/0") ? Optional.of(name.substring(0, name.length() - 2)) : Optional.empty();
    }

    public Bytes encode() {
        var out = revision.write(new RecordWriter().number(history.isEmpty() ? VERSION : VERSION_WITH_HISTORY, 1))
                .number(isAudit ? AUDIT : 0, 1)
                .number(part, 1)
                .number(parts, 1)
                .number(rules.size(), 2);
        rules.forEach(out::string);
        if (!history.isEmpty()) {
            out.number(history.size(), 1);
            history.forEach(id -> out.number(id, Long.BYTES));
        }
        return out.bytes();
    }

    /** Decodes only the revision, which tells whether the rest is worth decoding. Returns empty if it is malformed. */
    public static Optional<Revision> revisionOf(Bytes bytes) {
        var in = new RecordReader(bytes);
        long version = in.number(1);
        Revision revision = Revision.read(in);
        return in.isMalformed() || version < VERSION ? Optional.empty() : Optional.of(revision);
    }

    /** Decodes a record, or returns empty if the bytes are malformed. */
    public static Optional<PolicyRecord> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        long version = in.number(1);
        Revision revision = Revision.read(in);
        boolean isAudit = (in.number(1) & AUDIT) != 0;
        int part = (int) in.number(1);
        int parts = (int) in.number(1);
        int count = (int) in.number(2);
        if (part >= parts || parts > MAX_PARTS || count > AccessPolicy.MAX_RULES) {
            return Optional.empty();
        }
        var rules = new ArrayList<String>();
        for (int i = 0; i < count && !in.isMalformed(); i++) {
            rules.add(in.string());
        }
        var history = new ArrayList<Long>();
        for (long left = version < VERSION_WITH_HISTORY ? 0 : in.number(1); left > 0; left--) {
            history.add(in.number(Long.BYTES));
        }
        boolean hasValidLength = version > VERSION_WITH_HISTORY || (version >= VERSION && in.isAtEnd());
        return in.isMalformed() || !hasValidLength || !LegalName.isLegal(revision.writer())
                ? Optional.empty()
                : Optional.of(new PolicyRecord(revision, isAudit, part, parts, rules, history));
    }
}
