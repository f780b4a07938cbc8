package io.dunlin.agent.sockets;

import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import jdk.nio.Channels.SelectableChannelCloser;

/**
 * Opens selectors that wait for the file descriptor of a blocking listener of the JDK. Thread-safe.
 *
 * <p>The public factory, {@link jdk.nio.Channels#readWriteSelectableChannel}, fails if the user has configured a
 * selector provider. Its channel is therefore constructed directly, with the JDK's built-in provider.
 */
final class ListenerSelectors {
    /** The listener owns the file descriptor. */
    private static final SelectableChannelCloser KEEP_OPEN = new SelectableChannelCloser() {
        @Override
        public void implCloseChannel(SelectableChannel channel) {}

        @Override
        public void implReleaseChannel(SelectableChannel channel) {}
    };

    private final MethodHandle builtInProvider;
    private final MethodHandle newChannel;

    ListenerSelectors(JavaBase javaBase) {
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        try {
            builtInProvider =
                    lookup.unreflect(javaBase.method(javaBase.type("sun.nio.ch.DefaultSelectorProvider"), "get"));
            newChannel = lookup.unreflectConstructor(javaBase.constructor(
                    javaBase.type("jdk.nio.Channels$ReadWriteChannelImpl"),
                    javaBase.type("sun.nio.ch.SelectorProviderImpl"),
                    FileDescriptor.class,
                    SelectableChannelCloser.class));
        } catch (IllegalAccessException e) {
            throw new UnsupportedJdkException("its listeners cannot be selected (" + e + ")", e);
        }
    }

    /**
     * Returns a selector whose only key is ready while a connection is pending. The descriptor becomes non-blocking, and
     * must stay open until the selector is closed.
     */
    Selector open(FileDescriptor listener) throws IOException {
        SelectableChannel channel;
        try {
            var provider = (SelectorProvider) builtInProvider.invoke();
            channel = (SelectableChannel) newChannel.invoke(provider, listener, KEEP_OPEN);
        } catch (Throwable e) {
            throw SocketDelegate.checked(e);
        }
        channel.configureBlocking(false);
        Selector selector = channel.provider().openSelector();
        channel.register(selector, SelectionKey.OP_READ);
        return selector;
    }
}
