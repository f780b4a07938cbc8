package com.example.recipes;

import static com.example.recipes.Connectors.connector;

import io.dunlin.overlay.Overlay;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;

/** Starts Jetty, Netty and gRPC on an overlay. */
final class Servers {
    private Servers() {}

    static void start(Overlay overlay) throws Exception {
        var server = new Server();
        server.addConnector(connector(server, overlay, 8081));
        server.setHandler(new Echo());
        server.start();

        ChannelHandler handler = new NettyEcho();
        var provider = overlay.selectorProvider();
        var loops = new MultiThreadIoEventLoopGroup(NioIoHandler.newFactory(provider));
        ChannelFactory<ServerChannel> listeners = () -> new NioServerSocketChannel(provider);
        new ServerBootstrap()
                .group(loops)
                .channelFactory(listeners)
                .childHandler(handler)
                .bind(7000)
                .sync();

        var service = new HealthStatusManager().getHealthService();
        NettyServerBuilder.forPort(9090)
                .channelFactory(listeners)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .addService(service)
                .build()
                .start();
    }

    private static final class Echo extends Handler.Abstract {
        @Override
        public boolean handle(Request request, Response response, Callback callback) throws IOException {
            Content.Sink.write(response, true, Content.Source.asString(request), callback);
            return true;
        }
    }

    @ChannelHandler.Sharable
    private static final class NettyEcho extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            context.writeAndFlush(message);
        }
    }
}
