/** Provides a Docker network driver backed by an overlay node. Start with {@link io.dunlin.docker.DockerPlugin}. */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.docker {
    requires com.fasterxml.jackson.databind;
    requires transitive io.dunlin.node;
    requires static transitive org.jspecify;

    exports io.dunlin.docker to
            io.dunlin.daemon,
            io.dunlin.runners;
    exports io.dunlin.docker.engine to
            io.dunlin.engine,
            io.dunlin.runners;
}
