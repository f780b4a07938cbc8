/** Puts a program on an encrypted overlay network. Start with {@link io.dunlin.overlay.Overlay}. */
@SuppressWarnings("module") // the qualified exports name modules that are compiled later
module io.dunlin.overlay {
    requires transitive io.dunlin.node;
    requires static transitive org.jspecify;

    exports io.dunlin.overlay.input to
            io.dunlin.daemon;
}
