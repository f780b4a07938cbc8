package com.example.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.overlay.Overlay;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.string.StringDecoder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;

/** Calls each server of {@link Shop} and the database "db". The arguments are the key file, a member, and a text to send. */
public final class Clients {
    private static final int REPETITIONS = 40_000;

    private Clients() {}

    public static void main(String[] arguments) throws Exception {
        try (var overlay = Overlay.named("app")
                .network("backend")
                .keyFile(Path.of(arguments[0]))
                .join(arguments[1])
                .start()) {
            String text = arguments[2].repeat(REPETITIONS);
            callHttp(overlay, text);
            callNettyAndGrpc(overlay, text);
            query(overlay, text);
        }
    }

    private static void callHttp(Overlay overlay, String text) throws IOException {
        var client = new OkHttpClient.Builder()
                .socketFactory(overlay.socketFactory())
                .dns(overlay::resolve)
                .proxy(Proxy.NO_PROXY)
                .build();
        var greeting = new Request.Builder()
                .url("http://shop:8080/")
                .header("X-Forwarded-For", overlay.resolve("db").getFirst().getHostAddress());
        try (var response = client.newCall(greeting.build()).execute()) {
            System.out.println("spring: " + response.body().string());
        }
        var echo = new Request.Builder().url("http://shop:8081/").post(RequestBody.create(text.getBytes(UTF_8)));
        try (var response = client.newCall(echo.build()).execute()) {
            System.out.println("jetty: " + response.body().string().equals(text));
        }
    }

    private static void callNettyAndGrpc(Overlay overlay, String text) throws Exception {
        var provider = overlay.selectorProvider();
        var loops = new MultiThreadIoEventLoopGroup(NioIoHandler.newFactory(provider));
        var reply = new CompletableFuture<String>();
        ChannelHandler handler = firstLine(reply, text.length());
        ChannelFactory<Channel> channels = () -> new NioSocketChannel(provider);
        var shop = overlay.resolve("shop").getFirst();
        var connected = new Bootstrap()
                .group(loops)
                .channelFactory(channels)
                .handler(handler)
                .connect(shop, 7000);
        connected.sync().channel().writeAndFlush(Unpooled.copiedBuffer(text + "\n", UTF_8));
        System.out.println("netty: " + reply.get().equals(text));

        var channel = NettyChannelBuilder.forAddress(new InetSocketAddress(shop, 9090))
                .channelFactory(channels, InetSocketAddress.class)
                .eventLoopGroup(loops)
                .usePlaintext()
                .build();
        var health = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
        System.out.println("grpc: " + health.getStatus());
        channel.shutdownNow();
        loops.shutdownGracefully().sync();
    }

    private static ChannelHandler firstLine(CompletableFuture<String> line, int maxLength) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(new LineBasedFrameDecoder(maxLength), new StringDecoder(UTF_8));
                channel.pipeline().addLast(new SimpleChannelInboundHandler<String>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, String message) {
                        line.complete(message);
                    }
                });
            }
        };
    }

    private static void query(Overlay overlay, String text) throws SQLException {
        DatabaseSockets.overlay = overlay;
        String url = "jdbc:postgresql://db/postgres?socketFactory=" + DatabaseSockets.class.getName();
        try (var connection = DriverManager.getConnection(url, "nobody", "");
                var statement = connection.prepareStatement("SELECT ?::text")) {
            statement.setString(1, text);
            var rows = statement.executeQuery();
            System.out.println("jdbc: " + (rows.next() && rows.getString(1).equals(text)));
        }
    }
}
