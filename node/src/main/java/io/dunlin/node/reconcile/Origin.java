package io.dunlin.node.reconcile;

/**
 * Records where a network, endpoint, service or port in the desired state was defined.
 *
 * @param source the kind of source, which determines when the resource is removed
 * @param prefix the prefix for error messages about the resource, such as {@code "node.yaml:7: "}
 */
public record Origin(Source source, String prefix) {
    public static final Origin COMMAND = new Origin(Source.COMMAND, "created by a command: ");
    public static final Origin SWARM = new Origin(Source.SWARM, "from the swarm: ");
    public static final Origin APPLICATION = new Origin(Source.APPLICATION, "");

    /** The sources that can add resources to the desired state. */
    public enum Source {
        /** The node's configuration file. Reloading the file replaces the resources that it defined. */
        FILE,

        /**
         * A command, or a task or container that needs a network. Resources from this source survive a configuration
         * reload.
         */
        COMMAND,

        /** The swarm's managers. Each update from the managers replaces the resources from this source. */
        SWARM,

        /** The application that embeds the node. A network from this source is closed only by the application. */
        APPLICATION
    }

    /**
     * Returns the origin of a resource defined in the configuration file.
     *
     * @param prefix the position in the file, formatted as a prefix for error messages
     */
    public static Origin file(String prefix) {
        return new Origin(Source.FILE, prefix);
    }
}
