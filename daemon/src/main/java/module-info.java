/** Embeds the {@code overlay-node run} daemon in an application. The entry point is {@link io.dunlin.daemon.Daemon}. */
module io.dunlin.daemon {
    requires com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.dataformat.yaml;
    requires io.dunlin.docker;
    requires io.dunlin.engine;
    requires io.dunlin.metrics;
    requires transitive io.dunlin.node;
    requires transitive io.dunlin.overlay;
    requires io.dunlin.runners;
    requires io.dunlin.swarm;
    requires org.yaml.snakeyaml;
    requires static transitive org.jspecify;

    exports io.dunlin.daemon;

    opens io.dunlin.daemon.api to
            com.fasterxml.jackson.databind;
    opens io.dunlin.daemon.api.reply to
            com.fasterxml.jackson.databind;
    opens io.dunlin.daemon.api.request to
            com.fasterxml.jackson.databind;
    opens io.dunlin.daemon.api.spec to
            com.fasterxml.jackson.databind;
    opens io.dunlin.daemon.swarm to
            com.fasterxml.jackson.databind;
    opens io.dunlin.daemon.web to
            com.fasterxml.jackson.databind;
}
