package io.dunlin.netty;

import io.dunlin.tcp.sockets.SocketHost;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A channel's registration with an event loop that runs an {@link OverlayIoHandler}. Thread-safe. */
final class LoopPlace {
    /** The current registration, or null if the channel is not registered. */
    private volatile @Nullable IoRegistration registration;

    private volatile @Nullable EventLoop loop;

    /** Returns whether the event loop supports overlay channels. */
    static boolean isIn(EventLoop loop) {
        return loop instanceof IoEventLoop events && events.isCompatible(OverlayIoHandle.class);
    }

    /**
     * Registers the channel with an event loop.
     *
     * @param promise completed when the registration has succeeded or failed
     * @param taken runs after a successful registration, before the promise is completed
     */
    void take(EventLoop loop, OverlayIoHandle handle, ChannelPromise promise, Runnable taken) {
        var place = ((IoEventLoop) loop).register(handle);
        place.addListener(_ -> {
            if (place.isSuccess()) {
                registration = place.getNow();
                this.loop = loop;
                taken.run();
                promise.setSuccess();
            } else {
                promise.setFailure(place.cause());
            }
        });
    }

    void leave() {
        IoRegistration mine = registration;
        if (mine != null) {
            registration = null;
            var _ = mine.cancel();
        }
    }

    /** Schedules a check of the channel's TCP state on its event loop. Does not block. */
    void look() {
        IoRegistration mine = registration;
        if (mine != null) {
            var _ = mine.submit(OverlayIoHandle.Change.ANY);
        }
    }

    /** Runs an action on the channel's event loop, or on the calling thread if the channel has none. */
    void run(Runnable action) {
        EventLoop mine = loop;
        if (mine == null || mine.inEventLoop()) {
            action.run();
        } else {
            mine.execute(action);
        }
    }

    /** Returns the host whose TCP stack the event loop's channels use. */
    SocketHost host() {
        return Objects.requireNonNull(registration, "not registered").attachment();
    }
}
