package io.dunlin.nio.select;

import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Orders the two keys that a JDK channel has when it is registered with an {@link OverlaySelector}.
 *
 * <p>The JDK releases the descriptor of a closed channel when one of its own selectors removes the channel's last key.
 * The {@link OverlayKey} must therefore be gone before the host key is cancelled. Closing a channel cancels its keys in
 * the order of their slots, and a new key takes the first free slot. The host key is created first, so this class, a
 * selector that never selects, reserves the earlier slot with a placeholder.
 */
final class KeyOrder extends AbstractSelector {
    private KeyOrder(SelectableChannel channel) {
        super(channel.provider());
    }

    /** Runs a registration so that its key follows the next key of the channel. The caller is registering that key. */
    static void registerBehindNextKey(SelectableChannel channel, Runnable registration) {
        var order = new KeyOrder(channel);
        SelectionKey placeholder;
        try {
            placeholder = channel.register(order, 0);
        } catch (ClosedChannelException e) {
            // The thread that is closing the channel cancels the caller's key, which needs no host key.
            return;
        }
        try {
            registration.run();
        } finally {
            order.deregister((AbstractSelectionKey) placeholder);
        }
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int ops, @Nullable Object attachment) {
        return new AbstractSelectionKey() {
            @Override
            public SelectableChannel channel() {
                return channel;
            }

            @Override
            public Selector selector() {
                return KeyOrder.this;
            }

            @Override
            public int interestOps() {
                return 0;
            }

            @Override
            public SelectionKey interestOps(int ignored) {
                return this;
            }

            @Override
            public int readyOps() {
                return 0;
            }
        };
    }

    @Override
    public Set<SelectionKey> keys() {
        return Set.of();
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return Set.of();
    }

    @Override
    public int selectNow() {
        return 0;
    }

    @Override
    public int select(long timeout) {
        return 0;
    }

    @Override
    public int select() {
        return 0;
    }

    @Override
    public Selector wakeup() {
        return this;
    }

    @Override
    protected void implCloseSelector() {}
}
