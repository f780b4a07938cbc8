package io.dunlin.node.state.records;

import io.dunlin.lb.internal.LegalName;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one node says about a network's egress rules. The rules themselves stay on their node.
 * <pre>
 * holders: count (varint), each: name: length (1), bytes │ generation (8)
 * </pre>
 *
 * @param hasOwnRules whether the node has rules for the network
 * @param holders other nodes that have rules, even if they are down, each with the gossip generation that showed them
 */
public record EgressNotice(boolean hasOwnRules, Map<String, Long> holders) {
    public static final EgressNotice NONE = new EgressNotice(false, Map.of());
    public static final EgressNotice OWN_RULES = new EgressNotice(true, Map.of());

    /** The most holders that a node remembers for one network. */
    public static final int MAX_HOLDERS = 1024;

    public EgressNotice {
        holders = Map.copyOf(holders);
    }

    public static RecordWriter write(Map<String, Long> holders, RecordWriter out) {
        out.varint(holders.size());
        new TreeMap<>(holders).forEach((node, generation) -> out.string(node).number(generation, Long.BYTES));
        return out;
    }

    /** Reads a list of holders, or marks the input as malformed. */
    public static Map<String, Long> read(RecordReader in) {
        var holders = new HashMap<String, Long>();
        for (long left = in.varint(); left != 0 && !in.isMalformed(); left--) {
            String node = in.string();
            if (holders.size() == MAX_HOLDERS
                    || !LegalName.isLegal(node)
                    || holders.put(node, in.number(Long.BYTES)) != null) {
                in.markMalformed();
            }
        }
        return holders;
    }
}
