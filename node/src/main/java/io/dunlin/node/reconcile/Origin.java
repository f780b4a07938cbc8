package io.dunlin.node.reconcile;

/**
 * Records who asked for an item of the desired state.
 *
 * @param source the kind of requester, which determines when the item is removed
 * @param prefix the text that starts an error message about the item, such as {@code "node.yaml:7: "}
 */
public record Origin(Source source, String prefix) {
    public static final Origin COMMAND = new Origin(Source.COMMAND, "created by a command: ");
    public static final Origin SWARM = new Origin(Source.SWARM, "from the swarm: ");
    public static final Origin APPLICATION = new Origin(Source.APPLICATION, "");

    /** The kinds of requester. */
    public enum Source {
        /** The node's configuration file. A reload replaces these items. */
        FILE,

        /** A command, or a task or container that needs a network. These items survive a reload. */
        COMMAND,

        /** The swarm's managers. Each update from them replaces these items. */
        SWARM,

        /** The application that embeds the node. Only the application closes such a network. */
        APPLICATION
    }

    /** Returns the origin of an item in the configuration file, given its position as a message prefix. */
    public static Origin file(String prefix) {
        return new Origin(Source.FILE, prefix);
    }
}
