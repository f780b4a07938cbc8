package io.dunlin.vxlan.io.linux.internal;

/** The setns(2) system call. */
final class NamespaceCalls {
    private static final int CLONE_NEWNET = 0x4000_0000;

    private static final LibcFunction SETNS = LibcFunction.named("setns");

    private NamespaceCalls() {}

    /** Moves only the calling thread into the network namespace that {@code descriptor} refers to. */
    static int enterNetwork(CallState state, int descriptor) {
        return SETNS.call(state, descriptor, CLONE_NEWNET, 0);
    }
}
