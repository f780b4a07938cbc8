package io.dunlin.node.packet.flows;

/** A reason why a node's answer may lack flows. The position of a constant is its bit on the wire. */
enum Gap {
    EVICTED("older flows have been evicted from the table of %s"),
    SAMPLED("only a sample of the UDP flows was recorded on %s"),
    TRUNCATED("not all flows fit into the answer of %s"),
    WITHHELD("only the calls of local endpoints are reported by %s: ask a manager for the others");

    private final String text;

    Gap(String text) {
        this.text = text;
    }

    String describe(String nodes) {
        return text.replace("%s", nodes);
    }
}
