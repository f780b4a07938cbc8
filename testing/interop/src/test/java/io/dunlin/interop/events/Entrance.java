package io.dunlin.interop.events;

/** The ways in which a program gets Dunlin. */
enum Entrance {
    /** A program that starts an {@code OverlayNode}, and attaches an endpoint with sockets. */
    NODE,

    /** A program that starts an {@code Overlay}. */
    OVERLAY,

    /** An unchanged program under the Java agent. */
    AGENT,

    /** An unchanged program in a labeled pod. It is strict, so that no failure can hide behind the kernel's path. */
    POD,

    /** {@code overlay-node run}, with an unchanged program behind a TUN device. */
    DAEMON
}
