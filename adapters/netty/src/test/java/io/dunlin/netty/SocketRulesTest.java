package io.dunlin.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.BindException;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Channels follow the same rules as the endpoint's {@code java.net} sockets for closing, binding and routing. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SocketRulesTest {
    /** More than the peer's first window and less than the send buffer. */
    private static final int BYTES = 500_000;

    private TwoEndpoints overlay;
    private ServerSocket listener;

    @BeforeEach
    void start() throws IOException {
        overlay = TwoEndpoints.ofTwoNodes();
        listener = overlay.web().serverSocketFactory().createServerSocket(80);
    }

    @AfterEach
    void stop() throws IOException {
        overlay.close();
    }

    private Channel connect() throws InterruptedException {
        return overlay.client(new Inbox()).connect("web", 80).sync().channel();
    }

    @Test
    void closingTheNodeDrainsClosedChannelsAndResetsOpenOnes() throws Exception {
        Channel open = connect();
        Socket peerOfOpen = listener.accept();
        connect()
                .writeAndFlush(Unpooled.wrappedBuffer(new byte[BYTES]))
                .sync()
                .channel()
                .close()
                .sync();
        Socket peer = listener.accept();
        var reading = new FutureTask<>(() -> peer.getInputStream().readAllBytes().length);
        Thread.startVirtualThread(reading);

        overlay.nodes().getFirst().close();

        assertThat(reading.get()).isEqualTo(BYTES);
        assertThatThrownBy(() -> peerOfOpen.getInputStream().read()).hasMessage("Connection reset");
        open.closeFuture().sync();
    }

    @Test
    void aLingeringCloseWaitsForThePeerWithoutBlockingTheEventLoop() throws Exception {
        Channel channel = connect();
        channel.config().setOption(ChannelOption.SO_LINGER, 3600);
        channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[BYTES])).sync();

        ChannelFuture closing = channel.close();

        channel.eventLoop().submit(() -> {}).sync();
        assertThat(closing.isDone()).isFalse();
        assertThat(listener.accept().getInputStream().readAllBytes()).hasSize(BYTES);
        closing.sync();
    }

    @Test
    void aForeignAddressCannotBeBound() {
        assertThatThrownBy(() -> overlay.server(List::of).bind("10.0.0.2", 81).sync())
                .isInstanceOf(BindException.class);
    }

    @Test
    void localhostIsTheEndpointItself() throws Exception {
        try (ServerSocket own = overlay.app().serverSocketFactory().createServerSocket(80)) {
            overlay.client(new Inbox()).connect("127.0.0.1", 80).sync();
            assertThat(own.accept().getInetAddress().isLoopbackAddress()).isTrue();
        }
    }

    @Tag("slow")
    @Test
    void addressesWithoutARouteOrAnOwnerFailBeforeTheConnectTimeout() {
        for (String address : List.of("10.1.0.3", "10.0.0.99")) {
            assertThat(overlay.client(new Inbox())
                            .connect(address, 80)
                            .awaitUninterruptibly()
                            .cause())
                    .isInstanceOf(NoRouteToHostException.class);
        }
    }
}
