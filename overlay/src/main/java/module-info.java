/** Puts a program on an encrypted overlay network. Start with {@link io.dunlin.overlay.Overlay}. */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.overlay {
    requires io.dunlin.nio;
    requires transitive io.dunlin.node;
    requires static io.dunlin.swarm;
    requires static transitive org.jspecify;

    exports io.dunlin.overlay;
    exports io.dunlin.overlay.attach to
            io.dunlin.daemon;
    exports io.dunlin.overlay.input to
            io.dunlin.daemon;
    exports io.dunlin.overlay.join to
            io.dunlin.daemon;
    exports io.dunlin.overlay.ready to
            io.dunlin.daemon;
    exports io.dunlin.overlay.seeds to
            io.dunlin.daemon;
    exports io.dunlin.overlay.settings to
            io.dunlin.daemon;
}
