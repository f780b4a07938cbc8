package io.dunlin.benchmarks;

import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;

/** The base of fake devices and sockets, which a benchmark reads without polling. */
public abstract class AlwaysReady implements Pollable {
    @Override
    public final int descriptor() {
        return NO_DESCRIPTOR;
    }

    @Override
    public final boolean isReady() {
        return true;
    }

    @Override
    public final void signalTo(Signal signal) {}
}
