package io.dunlin.nio.select;

import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that closing a JDK channel releases its descriptor while it is registered with an {@link OverlaySelector}.
 *
 * <p>The JDK releases the descriptor of a closed channel when one of its own selectors removes the channel's last key.
 * The {@link OverlayKey} must therefore be gone before the host key is cancelled. Closing a channel cancels its keys in
 * the order of their slots, and a new key takes the first free slot. This class, a selector that never selects, puts a
 * guard key ahead of the host key. Only the closing thread cancels the guard key, so that thread always removes the
 * {@code OverlayKey} in time, even if another thread has already begun to cancel it.
 */
final class CloseGuard extends AbstractSelector {
    private final OverlayKey guarded;
    private volatile @Nullable AbstractSelectionKey guardKey;

    CloseGuard(OverlayKey guarded, SelectorProvider provider) {
        super(provider);
        this.guarded = guarded;
    }

    /** Adds the guard key to the channel. Must be called before the host key is created. */
    void install() throws ClosedChannelException {
        guarded.channel().register(this, 0);
    }

    /** Removes the guarded key from the channel, and then the guard key. Idempotent. */
    void removeKeys() {
        if (!guarded.channel().isRegistered()) {
            return;
        }
        deregister(guarded);
        AbstractSelectionKey key = guardKey;
        if (key != null) {
            deregister(key);
        }
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int ops, @Nullable Object attachment) {
        var key = new AbstractSelectionKey() {
            @Override
            public SelectableChannel channel() {
                return channel;
            }

            @Override
            public Selector selector() {
                if (!isValid()) {
                    guarded.cancel();
                    removeKeys();
                }
                return CloseGuard.this;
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
        guardKey = key;
        return key;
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
