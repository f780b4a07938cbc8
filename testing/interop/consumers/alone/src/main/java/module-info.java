module alone {
    requires io.dunlin.overlay;
}
