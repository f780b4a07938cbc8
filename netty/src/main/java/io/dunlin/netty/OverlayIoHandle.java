package io.dunlin.netty;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoOps;

/** The handle through which this package's channels register with an {@link OverlayIoHandler}. */
interface OverlayIoHandle extends IoHandle {
    /**
     * The event that makes a channel check its TCP state, either because the state changed or because the channel
     * requested a check. The event carries no details.
     */
    enum Change implements IoOps, IoEvent {
        ANY
    }

    @Override
    void close();
}
