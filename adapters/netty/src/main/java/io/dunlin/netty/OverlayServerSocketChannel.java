package io.dunlin.netty;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpListener;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.netty.channel.AbstractServerChannel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.socket.DefaultServerSocketChannelConfig;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.ServerSocketChannelConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A server channel that listens on an overlay endpoint's TCP port. It requires an event loop that uses an
 * {@link OverlayIoHandler}, and behaves like Netty's {@code NioServerSocketChannel}. It can be bound to one of the
 * endpoint's addresses or to all of them.
 */
public final class OverlayServerSocketChannel extends AbstractServerChannel implements ServerSocketChannel {
    /** An open TCP listener, together with its socket stack and bound address. */
    private record Listening(SocketStack host, TcpListener tcp, InetSocketAddress address) {
        @Nullable
        TcpConnection accept() {
            return host.withTcp(_ -> Optional.ofNullable(tcp.accept())).orElse(null);
        }

        void close() {
            var _ = host.withTcp(_ -> {
                tcp.close();
                return true;
            });
        }
    }

    private final ServerSocketChannelConfig config;
    private final LoopRegistration loopRegistration = new LoopRegistration();

    /** The listener, or null until the channel is bound. Written by the event loop. */
    private volatile @Nullable Listening listening;

    private volatile boolean isClosed;

    /** Whether the pipeline has requested a read. Confined to the event loop. */
    private boolean isReadPending;

    /** Creates an unbound channel. */
    public OverlayServerSocketChannel() {
        config = new DefaultServerSocketChannelConfig(this, new OptionsOnlySocket(() -> {}).asServerSocket()) {
            @Override
            protected void autoReadCleared() {
                loopRegistration.run(() -> isReadPending = false);
            }
        };
    }

    @Override
    public ServerSocketChannelConfig config() {
        return config;
    }

    @Override
    public @Nullable InetSocketAddress localAddress() {
        return (InetSocketAddress) super.localAddress();
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        Listening listener = listening;
        return listener == null ? null : listener.address();
    }

    @Override
    public @Nullable InetSocketAddress remoteAddress() {
        return null;
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public boolean isActive() {
        return listening != null && !isClosed;
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new ServerUnsafe();
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return LoopRegistration.isCompatible(loop);
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        loopRegistration.register(eventLoop(), (ServerUnsafe) unsafe(), promise, loopRegistration::scheduleCheck);
    }

    @Override
    protected void doDeregister() {
        loopRegistration.deregister();
    }

    @Override
    protected void doBind(SocketAddress localAddress) throws IOException {
        var requested = (InetSocketAddress) localAddress;
        if (requested.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        SocketStack host = loopRegistration.host();
        if (host.isClosed()) {
            throw new ClosedChannelException();
        }
        TcpListener tcp = host.tcpSockets().listen(requested, config.getBacklog(), loopRegistration::scheduleCheck);
        listening = new Listening(host, tcp, new InetSocketAddress(requested.getAddress(), tcp.port()));
    }

    @Override
    protected void doBeginRead() {
        isReadPending = true;
        loopRegistration.scheduleCheck();
    }

    @Override
    protected void doClose() {
        isClosed = true;
        Listening listener = listening;
        if (listener != null) {
            listener.close();
        }
    }

    /** The channel's transport operations, which must be invoked only from the event loop. */
    private final class ServerUnsafe extends AbstractUnsafe implements OverlayIoHandle {
        @Override
        public void connect(SocketAddress remoteAddress, @Nullable SocketAddress localAddress, ChannelPromise promise) {
            safeSetFailure(promise, new UnsupportedOperationException());
        }

        @Override
        public void close() {
            close(voidPromise());
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            Listening listener = listening;
            if (listener != null && listener.host().isClosed()) {
                close();
            } else if (listener != null && isReadPending && !isClosed) {
                accept(listener);
            }
        }

        private void accept(Listening listener) {
            TcpConnection next = listener.accept();
            if (next == null) {
                return;
            }
            ChannelPipeline pipeline = pipeline();
            var allocHandle = recvBufAllocHandle();
            allocHandle.reset(config);
            isReadPending = false;
            while (next != null) {
                allocHandle.incMessagesRead(1);
                pipeline.fireChannelRead(
                        new OverlaySocketChannel(OverlayServerSocketChannel.this, listener.host(), next));
                next = allocHandle.continueReading() ? listener.accept() : null;
            }
            allocHandle.readComplete();
            pipeline.fireChannelReadComplete();
        }
    }
}
