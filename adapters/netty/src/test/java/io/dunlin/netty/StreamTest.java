package io.dunlin.netty;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests data transfer, backpressure and the shutdown of each direction. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class StreamTest {
    /** More bytes than the buffers of both sides can hold. */
    private static final int LARGE = 8_000_000;

    private final Inbox served = new Inbox();
    private final Inbox received = new Inbox();
    private TwoEndpoints overlay;

    @BeforeEach
    void start() throws IOException {
        overlay = TwoEndpoints.ofOneNode();
    }

    @AfterEach
    void stop() throws IOException {
        overlay.close();
    }

    private SocketChannel connect() throws Exception {
        overlay.server(() -> List.of(served)).bind(80).sync();
        return dial();
    }

    private SocketChannel dial() throws Exception {
        return (SocketChannel) overlay.client(received)
                .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .connect("web", 80)
                .sync()
                .channel();
    }

    private static byte[] random(int bytes) {
        var data = new byte[bytes];
        new Random(1).nextBytes(data);
        return data;
    }

    private static ByteBuf text(String text) {
        return Unpooled.copiedBuffer(text, UTF_8);
    }

    @Test
    void aPeerThatDoesNotReadAppliesBackpressure() throws Exception {
        overlay.server(() -> List.of(served))
                .childOption(ChannelOption.AUTO_READ, false)
                .bind(80)
                .sync();
        SocketChannel client = dial();
        byte[] data = random(LARGE);
        ChannelFuture written = client.writeAndFlush(Unpooled.wrappedBuffer(data));
        assertThat(client.isWritable()).isFalse();
        var accepted = served.channel.get();
        accepted.read();
        assertThat(served.pieces.take()).isPositive();
        accepted.eventLoop().submit(() -> {}).sync(); // one read delivers one buffer
        assertThat(served.pieces).isEmpty();
        assertThat(written.isDone()).isFalse();

        accepted.config().setAutoRead(true);
        written.sync();
        // Netty completes the promise before it updates the writability, in the same task of the event loop.
        assertThat(client.eventLoop().submit(client::isWritable).get()).isTrue();
        client.close().sync();
        assertThat(served.all.get()).isEqualTo(data);
    }

    @Test
    void buffersOfAllKindsArriveInOrder() throws Exception {
        SocketChannel client = connect();
        byte[] data = random(3_000_000);
        int third = data.length / 3;
        var _ = client.write(Unpooled.EMPTY_BUFFER);
        var _ = client.write(Unpooled.wrappedBuffer(data, 0, third).asReadOnly());
        var _ = client.write(Unpooled.directBuffer(third).writeBytes(data, third, third));
        var _ = client.write(Unpooled.wrappedBuffer(
                Unpooled.wrappedBuffer(data, 2 * third, 5),
                UnpooledByteBufAllocator.DEFAULT.directBuffer().writeBytes(data, 2 * third + 5, third - 5)));
        client.writeAndFlush(Unpooled.EMPTY_BUFFER).sync();
        client.close().sync();
        assertThat(served.all.get()).isEqualTo(data);
    }

    @Test
    void sendsAFileRegion(@TempDir Path directory) throws Exception {
        byte[] data = random(LARGE);
        Path file = Files.write(directory.resolve("file"), data);
        SocketChannel client = connect();
        var _ = client.write(text("<"));
        var _ = client.write(new DefaultFileRegion(file.toFile(), 0, data.length));
        client.writeAndFlush(text(">")).sync();
        client.close().sync();
        byte[] all = served.all.get();
        assertThat(all).startsWith('<').endsWith('>');
        assertThat(Arrays.copyOfRange(all, 1, all.length - 1)).isEqualTo(data);
    }

    @Test
    void eachDirectionShutsDownIndependently() throws Exception {
        overlay.server(() -> List.of(served))
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .bind(80)
                .sync();
        SocketChannel client = dial();
        client.writeAndFlush(text("question")).sync();
        client.shutdownOutput().sync();
        assertThat(received.events.take()).isEqualTo(ChannelOutputShutdownEvent.INSTANCE);
        assertThat(served.events.take()).isEqualTo(ChannelInputShutdownEvent.INSTANCE);
        assertThat(served.events.take()).isEqualTo(ChannelInputShutdownReadComplete.INSTANCE);

        var accepted = (SocketChannel) served.channel.get();
        assertThat(accepted.isInputShutdown()).isTrue();
        assertThat(accepted.isOutputShutdown()).isFalse();
        accepted.writeAndFlush(text("answer")).sync();
        accepted.close().sync();
        assertThat(served.all.get()).asString(UTF_8).isEqualTo("question");
        assertThat(received.events.take()).isEqualTo(ChannelInputShutdownEvent.INSTANCE);
        client.close().sync();
        assertThat(received.all.get()).asString(UTF_8).isEqualTo("answer");
    }

    @Test
    void withoutHalfClosureEofClosesTheChannel() throws Exception {
        SocketChannel client = connect();
        client.shutdown().sync();
        assertThat(client.isShutdown()).isTrue();
        assertThat(served.all.get()).isEmpty();
    }

    @Test
    void closingWithZeroLingerResetsThePeer() throws Exception {
        SocketChannel client = connect();
        client.config().setSoLinger(0);
        served.channel.get();
        client.close().sync();
        assertThat(served.events.take())
                .isInstanceOfSatisfying(
                        SocketException.class, e -> assertThat(e).hasMessage("Connection reset"));
        assertThat(served.all.get()).isEmpty();
    }

    @Test
    void closingTheEndpointFailsPendingWrites() throws Exception {
        overlay.server(() -> List.of(served))
                .childOption(ChannelOption.AUTO_READ, false)
                .bind(80)
                .sync();
        SocketChannel client = dial();
        ChannelFuture written = client.writeAndFlush(Unpooled.wrappedBuffer(random(LARGE)));
        overlay.app().close();
        assertThat(written.await().cause()).isInstanceOf(IOException.class);
        client.closeFuture().sync();
    }

    @Test
    void anErrorOfTheAllocatorIsReportedAndClosesTheChannel() throws Exception {
        var failure = new OutOfMemoryError("simulated by the test");
        SocketChannel client = connect();
        var exhausted = (ByteBufAllocator) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ByteBufAllocator.class}, (_, _, _) -> {
                    throw failure;
                });
        served.channel.get().config().setAllocator(exhausted);
        var _ = client.writeAndFlush(text("unread"));

        assertThat(served.events.take()).isSameAs(failure);
        assertThat(served.all.get()).isEmpty();
    }

    @Test
    void supportsSocketOptions() throws Exception {
        SocketChannel client = connect();
        assertThat(client.config().isTcpNoDelay()).isTrue();
        assertThat(client.config().getSoLinger()).isEqualTo(-1);
        assertThat(client.config().setOption(ChannelOption.SO_KEEPALIVE, true)).isTrue();
        assertThat(client.config().getOptions())
                .containsEntry(ChannelOption.SO_KEEPALIVE, true)
                .containsEntry(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }
}
