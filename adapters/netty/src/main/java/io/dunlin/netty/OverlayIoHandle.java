package io.dunlin.netty;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoOps;

/** The handle through which this package's channels register with an {@link OverlayIoHandler}. */
interface OverlayIoHandle extends IoHandle {
    /**
     * The I/O event that prompts a channel to check its TCP state. It is fired when the state changes or when the
     * channel requests a check, and carries no payload.
     */
    enum Change implements IoOps, IoEvent {
        ANY
    }

    @Override
    void close();
}
