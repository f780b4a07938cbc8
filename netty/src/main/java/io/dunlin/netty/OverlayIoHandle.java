package io.dunlin.netty;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoOps;

/** The handle through which this package's channels register with an {@link OverlayIoHandler}. */
interface OverlayIoHandle extends IoHandle {
    /**
     * Signals that a channel should check its TCP state, because the state changed or the channel asked for it. The
     * event carries no details.
     */
    enum Change implements IoOps, IoEvent {
        ANY
    }

    @Override
    void close();
}
