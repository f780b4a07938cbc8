/** Serves the swarm part of Docker's Engine API on a Unix socket. Start with {@link io.dunlin.engine.EngineApi}. */
@SuppressWarnings("module") // the qualified exports name io.dunlin.daemon, which is compiled later
module io.dunlin.engine {
    requires com.fasterxml.jackson.databind;
    requires io.dunlin.docker;
    requires transitive io.dunlin.swarm;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.transport;
    requires static transitive org.jspecify;

    exports io.dunlin.engine;
    exports io.dunlin.engine.assembly to
            io.dunlin.daemon;
    exports io.dunlin.engine.host to
            io.dunlin.daemon;
}
