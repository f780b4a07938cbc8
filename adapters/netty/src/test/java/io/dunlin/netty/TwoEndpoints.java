package io.dunlin.netty;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RemoteSpec;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A client endpoint {@code app} and a server endpoint {@code web}, each with its own event loops. */
record TwoEndpoints(
        List<OverlayNode> nodes, Endpoint app, Endpoint web, EventLoopGroup appLoops, EventLoopGroup webLoops)
        implements AutoCloseable {
    private static final String APP = "10.0.0.2";
    private static final String WEB = "10.0.0.3";
    private static final NetworkSpec BACKEND =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");

    static TwoEndpoints ofOneNode() throws IOException {
        OverlayNode node = node("host1", "127.0.97.1");
        OverlayNetwork network = node.network(BACKEND);
        return of(List.of(node), attach(network, "app", APP), attach(network, "web", WEB));
    }

    static TwoEndpoints ofTwoNodes() throws IOException {
        OverlayNode left = node("host1", "127.0.97.1");
        OverlayNode right = node("host2", "127.0.97.2");
        OverlayNetwork ofLeft = left.network(BACKEND);
        OverlayNetwork ofRight = right.network(BACKEND);
        ofLeft.remote(RemoteSpec.named("web").address(WEB).vtep("127.0.97.2"));
        ofRight.remote(RemoteSpec.named("app").address(APP).vtep("127.0.97.1"));
        return of(List.of(left, right), attach(ofLeft, "app", APP), attach(ofRight, "web", WEB));
    }

    private static OverlayNode node(String name, String address) throws IOException {
        return OverlayNode.start(
                NodeConfig.named(name).dataPath(address).underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE));
    }

    private static Endpoint attach(OverlayNetwork network, String name, String address) throws IOException {
        return network.attach(EndpointSpec.named(name).address(address).sockets());
    }

    private static TwoEndpoints of(List<OverlayNode> nodes, Endpoint app, Endpoint web) {
        return new TwoEndpoints(nodes, app, web, loops(app), loops(web));
    }

    private static EventLoopGroup loops(Endpoint endpoint) {
        return new MultiThreadIoEventLoopGroup(2, OverlayIoHandler.newFactory(endpoint.socketHost()));
    }

    /** Returns a bootstrap that connects from {@code app}. */
    Bootstrap client(ChannelHandler... handlers) {
        return new Bootstrap()
                .group(appLoops)
                .channel(OverlaySocketChannel.class)
                .disableResolver()
                .handler(pipeline(() -> List.of(handlers)));
    }

    /** Returns a bootstrap that listens on {@code web}. */
    ServerBootstrap server(Supplier<List<ChannelHandler>> handlers) {
        return new ServerBootstrap()
                .group(webLoops)
                .channel(OverlayServerSocketChannel.class)
                .childHandler(pipeline(handlers));
    }

    private static ChannelInitializer<SocketChannel> pipeline(Supplier<List<ChannelHandler>> handlers) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                handlers.get().forEach(channel.pipeline()::addLast);
            }
        };
    }

    @Override
    public void close() throws IOException {
        for (EventLoopGroup each : List.of(appLoops, webLoops)) {
            each.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
        }
        for (OverlayNode node : nodes) {
            node.close();
        }
    }
}
