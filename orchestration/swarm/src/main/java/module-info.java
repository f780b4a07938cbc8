/** Embeds a swarm node in an application. Start with {@link io.dunlin.swarm.SwarmNode}. */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.swarm {
    requires com.fasterxml.jackson.databind;
    requires io.dunlin.cluster;
    requires transitive io.dunlin.node;
    requires static transitive org.jspecify;

    exports io.dunlin.swarm;
    exports io.dunlin.swarm.health to
            io.dunlin.daemon;
    exports io.dunlin.swarm.assembly to
            io.dunlin.daemon,
            io.dunlin.overlay,
            io.dunlin.runners;
    exports io.dunlin.swarm.overlay to
            io.dunlin.daemon,
            io.dunlin.overlay,
            io.dunlin.runners;
    exports io.dunlin.swarm.service to
            io.dunlin.daemon;
    exports io.dunlin.swarm.spec to
            io.dunlin.daemon,
            io.dunlin.engine,
            io.dunlin.runners;
    exports io.dunlin.swarm.tasks.logs to
            com.fasterxml.jackson.databind,
            io.dunlin.daemon,
            io.dunlin.runners;

    opens io.dunlin.swarm.service to
            com.fasterxml.jackson.databind;
}
