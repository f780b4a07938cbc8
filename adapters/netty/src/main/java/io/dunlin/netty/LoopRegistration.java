package io.dunlin.netty;

import io.dunlin.tcp.sockets.internal.SocketStack;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tracks a channel's registration with its event loop, which must use an {@link OverlayIoHandler}. Thread-safe. */
final class LoopRegistration {
    /** The current registration, or null if the channel is not registered. */
    private volatile @Nullable IoRegistration registration;

    private volatile @Nullable EventLoop loop;

    /** Returns whether the event loop supports overlay channels. */
    static boolean isCompatible(EventLoop loop) {
        return loop instanceof IoEventLoop events && events.isCompatible(OverlayIoHandle.class);
    }

    /**
     * Registers the channel with an event loop.
     *
     * @param promise completed when the registration has succeeded or failed
     * @param onRegistered runs after a successful registration, before the promise is completed
     */
    void register(EventLoop loop, OverlayIoHandle handle, ChannelPromise promise, Runnable onRegistered) {
        var future = ((IoEventLoop) loop).register(handle);
        future.addListener(_ -> {
            if (future.isSuccess()) {
                registration = future.getNow();
                this.loop = loop;
                onRegistered.run();
                promise.setSuccess();
            } else {
                promise.setFailure(future.cause());
            }
        });
    }

    void deregister() {
        IoRegistration current = registration;
        if (current != null) {
            registration = null;
            var _ = current.cancel();
        }
    }

    /** Schedules a check of the channel's TCP state on its event loop. Does not block. */
    void scheduleCheck() {
        IoRegistration current = registration;
        if (current != null) {
            var _ = current.submit(OverlayIoHandle.Change.ANY);
        }
    }

    /** Runs an action on the channel's event loop, or on the calling thread if the channel has none. */
    void run(Runnable action) {
        EventLoop current = loop;
        if (current == null || current.inEventLoop()) {
            action.run();
        } else {
            current.execute(action);
        }
    }

    /** Returns the socket stack that the event loop's channels use. */
    SocketStack host() {
        return Objects.requireNonNull(registration, "not registered").attachment();
    }
}
