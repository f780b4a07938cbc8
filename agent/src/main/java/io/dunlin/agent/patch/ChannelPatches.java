package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import io.dunlin.agent.patch.streams.ChannelInput;
import io.dunlin.agent.patch.streams.FileTransfer;
import io.dunlin.nio.OverlayAsynchronousChannelProvider;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.nio.stream.OverlaySocketChannel;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the system-wide channel providers for the application. The provider that the JDK would have returned, which
 * may be one that the user configured, opens the channels for the host, and is still the one that the node gets.
 *
 * <p>Streams and file transfers are patched too, because the JDK handles a foreign channel worse than its own.
 */
final class ChannelPatches implements PatchGroup {
    private static final Patch SELECTABLE = Patch.after(
            "static java.nio.channels.spi.SelectorProvider.provider()Ljava/nio/channels/spi/SelectorProvider;");
    private static final Patch ASYNCHRONOUS = Patch.after("static java.nio.channels.spi.AsynchronousChannelProvider"
            + ".provider()Ljava/nio/channels/spi/AsynchronousChannelProvider;");
    private static final Patch INPUT_STREAM = Patch.before("static java.nio.channels.Channels"
            + ".newInputStream(Ljava/nio/channels/ReadableByteChannel;)Ljava/io/InputStream;");

    /** The JDK gets here after it has checked the arguments and found that it has no faster way. */
    private static final Patch TRANSFER = Patch.before(
                    "sun.nio.ch.FileChannelImpl.transferToArbitraryChannel(JJLjava/nio/channels/WritableByteChannel;)J")
            .using("java.nio.channels.WritableByteChannel.write")
            .calledBy("sun.nio.ch.FileChannelImpl.transferTo");

    /** A library that finds no native transport passes Netty's own type of address to the JDK's channel. */
    private static final Patch UNIX_ADDRESS = Patch.before("static sun.nio.ch.UnixDomainSockets"
            + ".checkAddress(Ljava/net/SocketAddress;)Ljava/net/UnixDomainSocketAddress;");

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        return List.of(SELECTABLE, ASYNCHRONOUS, INPUT_STREAM, TRANSFER, UNIX_ADDRESS);
    }

    @Override
    public List<Patch> openers() {
        return List.of(SELECTABLE, ASYNCHRONOUS);
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {

        FileTransfer files = new FileTransfer();
        return Map.of(
                SELECTABLE,
                new Replacement(host -> OverlaySelectorProvider.routedBy(overlay.routing((SelectorProvider) host))),
                ASYNCHRONOUS,
                new Replacement(host -> OverlayAsynchronousChannelProvider.routedBy(
                        overlay.routing(SelectorProvider.provider()), (AsynchronousChannelProvider) host)),
                UNIX_ADDRESS,
                values -> values[0] != null
                                && values[0].getClass().getName().endsWith(".channel.unix.DomainSocketAddress")
                        ? UnixDomainSocketAddress.of(values[0].toString())
                        : null,
                INPUT_STREAM,
                values -> values[0] instanceof OverlaySocketChannel channel ? new ChannelInput(channel) : null,
                TRANSFER,
                values -> values[3] instanceof OverlaySocketChannel target
                        ? files.transfer((FileChannel) values[0], (long) values[1], (long) values[2], target)
                        : null);
    }

    /** Creates the overlay's provider on first use, so that a program can still configure the host's in {@code main}. */
    private static final class Replacement implements Hook {
        private final UnaryOperator<Object> factory;
        private volatile @Nullable Object provider;

        Replacement(UnaryOperator<Object> factory) {
            this.factory = factory;
        }

        @Override
        public @Nullable Object call(Object[] values) {
            // The result is null if the constructor of a configured provider asks for the provider.
            if (values[0] == null || Caller.isAgent()) {
                return null;
            }
            Object created = provider;
            return created != null ? created : create(values[0]);
        }

        private synchronized Object create(Object host) {
            Object created = provider;
            if (created == null) {
                created = factory.apply(host);
                provider = created;
            }
            return created;
        }
    }
}
