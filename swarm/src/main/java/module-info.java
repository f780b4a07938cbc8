/** Nodes of a swarm to embed in a program: {@link io.dunlin.swarm.SwarmNode} is where to begin. */
module io.dunlin.swarm {
    requires com.fasterxml.jackson.databind;
    requires io.dunlin.cluster;
    requires transitive io.dunlin.node;
    requires static transitive org.jspecify;

    exports io.dunlin.swarm;

    opens io.dunlin.swarm.overlay to
            com.fasterxml.jackson.databind;
}
