package io.dunlin.nio.async;

import java.io.IOException;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.Channel;
import java.nio.channels.ShutdownChannelGroupException;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A group of overlay and host channels. It wraps a group of the JDK, whose threads run the handlers of both kinds.
 * Thread-safe.
 *
 * <p>The JDK's group terminates when it has been shut down and its last channel is closed, but it knows only the
 * channels on the host. This class therefore tracks the channels that use the overlay or still might, and passes a
 * shutdown on when none of them is left.
 */
public final class ChannelGroup extends AsynchronousChannelGroup {
    private final Networks networks;

    /** Null for the default group, which is not accessible to programs and is never shut down. */
    private final @Nullable AsynchronousChannelGroup host;

    private final HandlerThreads handlers;
    private final Poller poller;

    // Written while holding the lock.
    private final Object lock = new Object();
    private final Set<Channel> members = new HashSet<>();
    private volatile boolean isShutdown;
    private boolean isForced;

    private ChannelGroup(
            AsynchronousChannelProvider provider,
            Networks networks,
            @Nullable AsynchronousChannelGroup host,
            HandlerThreads handlers) {
        super(provider);
        this.networks = networks;
        this.host = host;
        this.handlers = handlers;
        this.poller = new Poller(networks.overlay(), networks.routing().supervisor());
    }

    /** Creates a provider's default group. It starts no thread until it is used. */
    public static ChannelGroup createDefault(AsynchronousChannelProvider provider, Networks networks) {
        return new ChannelGroup(provider, networks, null, HandlerThreads.cached());
    }

    /** Creates a group that owns the given group of the host's provider. */
    public static ChannelGroup around(
            AsynchronousChannelProvider provider, Networks networks, AsynchronousChannelGroup host) {
        if (!(host instanceof Executor threads)) {
            host.shutdown();
            throw new UnsupportedOperationException(
                    "The host's channel group is a " + host.getClass().getName()
                            + ": expected a group that is also an Executor, like those of the JDK's default provider");
        }
        return new ChannelGroup(provider, networks, host, new HandlerThreads(threads));
    }

    Networks networks() {
        return networks;
    }

    /** Returns the group in which to open channels on the host, or null for the default group. */
    @Nullable
    AsynchronousChannelGroup host() {
        return host;
    }

    HandlerThreads handlers() {
        return handlers;
    }

    Poller poller() {
        return poller;
    }

    /** Adds a new channel, or closes it and throws {@link ShutdownChannelGroupException}. */
    void add(Channel channel) throws IOException {
        synchronized (lock) {
            if (!isShutdown) {
                if (host != null) { // The default group must not keep channels from being garbage collected.
                    members.add(channel);
                }
                return;
            }
        }
        channel.close();
        throw new ShutdownChannelGroupException();
    }

    /** Adds a channel that takes over from a member, which is possible even after an orderly shutdown. */
    void addSuccessor(Channel channel) {
        synchronized (lock) {
            if (host != null) {
                members.add(channel);
            }
        }
    }

    /** Removes a channel that is closed or has chosen the host. Its handlers must already have been submitted. */
    void remove(Channel channel) {
        synchronized (lock) {
            if (!members.remove(channel) || !isShutdown || isForced || !members.isEmpty()) {
                return;
            }
        }
        terminate();
    }

    private void terminate() {
        poller.close();
        Objects.requireNonNull(host).shutdown();
    }

    @Override
    public void shutdown() {
        synchronized (lock) {
            isShutdown = true;
            if (isForced || !members.isEmpty()) {
                return;
            }
        }
        terminate();
    }

    @Override
    public void shutdownNow() throws IOException {
        List<Channel> open;
        synchronized (lock) {
            isShutdown = true;
            isForced = true;
            open = List.copyOf(members);
        }
        IOException failure = null;
        for (Channel channel : open) {
            try {
                channel.close();
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        poller.close();
        Objects.requireNonNull(host).shutdownNow();
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return host != null && host.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return Objects.requireNonNull(host).awaitTermination(timeout, unit);
    }
}
