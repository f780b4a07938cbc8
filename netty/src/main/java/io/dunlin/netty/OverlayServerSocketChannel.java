package io.dunlin.netty;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpListener;
import io.dunlin.tcp.sockets.SocketHost;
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
 * A server channel that listens on a TCP port of an endpoint, for event loops with an {@link OverlayIoHandler}. It
 * behaves like Netty's {@code NioServerSocketChannel}. It can be bound to one of the endpoint's addresses or to all of
 * them.
 */
public final class OverlayServerSocketChannel extends AbstractServerChannel implements ServerSocketChannel {
    /** A listener on a host's TCP stack. */
    private record Listening(SocketHost host, TcpListener tcp, InetSocketAddress address) {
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
    private final LoopPlace place = new LoopPlace();

    /** The listener, or null until the channel is bound. Written by the event loop. */
    private volatile @Nullable Listening listening;

    private volatile boolean isClosed;

    /** Confined to the event loop. */
    private boolean isReadWanted;

    /** Creates an unbound channel. */
    public OverlayServerSocketChannel() {
        config = new DefaultServerSocketChannelConfig(this, new KeptOptions(() -> {}).asServerSocket()) {
            @Override
            protected void autoReadCleared() {
                place.run(() -> isReadWanted = false);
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
        Listening mine = listening;
        return mine == null ? null : mine.address();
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
        return LoopPlace.isIn(loop);
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        place.take(eventLoop(), (ServerUnsafe) unsafe(), promise, place::look);
    }

    @Override
    protected void doDeregister() {
        place.leave();
    }

    @Override
    protected void doBind(SocketAddress localAddress) throws IOException {
        var asked = (InetSocketAddress) localAddress;
        if (asked.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        SocketHost host = place.host();
        if (host.isClosed()) {
            throw new ClosedChannelException();
        }
        TcpListener tcp = host.tcpSockets().listen(asked, config.getBacklog(), place::look);
        listening = new Listening(host, tcp, new InetSocketAddress(asked.getAddress(), tcp.port()));
    }

    @Override
    protected void doBeginRead() {
        isReadWanted = true;
        place.look();
    }

    @Override
    protected void doClose() {
        isClosed = true;
        Listening mine = listening;
        if (mine != null) {
            mine.close();
        }
    }

    /** The operations that only the event loop calls. */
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
            Listening mine = listening;
            if (mine != null && mine.host().isClosed()) {
                close();
            } else if (mine != null && isReadWanted && !isClosed) {
                accept(mine);
            }
        }

        private void accept(Listening mine) {
            TcpConnection next = mine.accept();
            if (next == null) {
                return;
            }
            ChannelPipeline pipeline = pipeline();
            var sizes = recvBufAllocHandle();
            sizes.reset(config);
            isReadWanted = false;
            while (next != null) {
                sizes.incMessagesRead(1);
                pipeline.fireChannelRead(new OverlaySocketChannel(OverlayServerSocketChannel.this, mine.host(), next));
                next = sizes.continueReading() ? mine.accept() : null;
            }
            sizes.readComplete();
            pipeline.fireChannelReadComplete();
        }
    }
}
