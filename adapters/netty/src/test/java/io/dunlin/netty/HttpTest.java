package io.dunlin.netty;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs Netty's unmodified HTTP server and client between two endpoints. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class HttpTest {
    private static final int MAX_BYTES = 1 << 26;
    private static final int REQUESTS = 5;

    /** Responds with the request's body. */
    private static final class Echo extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            var answer = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.OK,
                    request.content().retain());
            HttpUtil.setContentLength(answer, request.content().readableBytes());
            var sent = context.writeAndFlush(answer);
            if (!HttpUtil.isKeepAlive(request)) {
                sent.addListener(ChannelFutureListener.CLOSE);
            }
        }
    }

    /** Passes response bodies to the test. */
    private static final class Responses extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final BlockingQueue<byte[]> bodies = new LinkedBlockingQueue<>();

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse answer) {
            bodies.add(ByteBufUtil.getBytes(answer.content()));
        }
    }

    private static List<ChannelHandler> echo() {
        return List.of(new HttpServerCodec(), new HttpObjectAggregator(MAX_BYTES), new Echo());
    }

    @Test
    void echoesLargeBodiesWithinOneNode() throws Exception {
        try (var overlay = TwoEndpoints.ofOneNode()) {
            exchange(overlay, 16_000_000);
        }
    }

    @Test
    void echoesLargeBodiesBetweenNodes() throws Exception {
        try (var overlay = TwoEndpoints.ofTwoNodes()) {
            exchange(overlay, 8_000_000);
        }
    }

    private static void exchange(TwoEndpoints overlay, int bytes) throws Exception {
        overlay.server(HttpTest::echo).bind(80).sync();
        var answers = new Responses();
        Channel client = overlay.client(new HttpClientCodec(), new HttpObjectAggregator(MAX_BYTES), answers)
                .connect("web", 80)
                .sync()
                .channel();
        var random = new Random(1);
        for (int i = 0; i < REQUESTS; i++) {
            var body = new byte[i * bytes / (REQUESTS - 1)];
            random.nextBytes(body);
            var request = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1, HttpMethod.POST, "/", Unpooled.wrappedBuffer(body));
            HttpUtil.setContentLength(request, body.length);
            client.writeAndFlush(request).sync();
            assertThat(answers.bodies.take()).isEqualTo(body);
        }
    }

    @Test
    void anOrdinarySocketIsServedToo() throws Exception {
        try (var overlay = TwoEndpoints.ofOneNode()) {
            overlay.server(HttpTest::echo).bind(80).sync();
            try (Socket socket = overlay.app().socketFactory().createSocket("web", 80)) {
                socket.getOutputStream()
                        .write("POST / HTTP/1.1\r\nConnection: close\r\nContent-Length: 5\r\n\r\nhello"
                                .getBytes(US_ASCII));
                assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                        .startsWith("HTTP/1.1 200 OK\r\n")
                        .endsWith("\r\n\r\nhello");
            }
        }
    }
}
