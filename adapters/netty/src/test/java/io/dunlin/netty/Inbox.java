package io.dunlin.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Records a channel's inbound events, so that the test thread can wait for them. */
final class Inbox extends SimpleChannelInboundHandler<ByteBuf> {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** Completed with the channel when it becomes active. */
    final CompletableFuture<Channel> channel = new CompletableFuture<>();

    /** The size of each buffer received. */
    final BlockingQueue<Integer> pieces = new LinkedBlockingQueue<>();

    /** User events and failures. */
    final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    /** Completed with all received data when the channel is closed. */
    final CompletableFuture<byte[]> all = new CompletableFuture<>();

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel.complete(context.channel());
        context.fireChannelActive();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf data) {
        int length = data.readableBytes();
        bytes.writeBytes(ByteBufUtil.getBytes(data));
        pieces.add(length);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, @Nullable Object event) {
        if (event != null) {
            events.add(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        events.add(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        all.complete(bytes.toByteArray());
    }
}
