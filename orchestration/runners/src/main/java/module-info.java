/** Runs a swarm's tasks as programs or containers on an embedded node. Start with {@link io.dunlin.runners.TaskRunners}. */
@SuppressWarnings("module") // the qualified exports name io.dunlin.daemon, which is compiled later
module io.dunlin.runners {
    requires com.fasterxml.jackson.databind;
    requires io.dunlin.docker;
    requires transitive io.dunlin.swarm;
    requires static transitive org.jspecify;

    exports io.dunlin.runners;
    exports io.dunlin.runners.containers to
            io.dunlin.daemon;
    exports io.dunlin.runners.programs to
            io.dunlin.daemon;
}
