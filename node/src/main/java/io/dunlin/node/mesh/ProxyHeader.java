package io.dunlin.node.mesh;

import io.dunlin.node.PortOptions;
import io.dunlin.vxlan.wire.IpAddress;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyMessageEncoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolVersion;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes PROXY protocol headers, versions 1 and 2 (HAProxy's doc/proxy-protocol.txt). A load balancer sends
 * this header to convey the original client's address. An instance reads one header, which may span several reads.
 * Version 2 TLVs are ignored. Not thread-safe.
 */
final class ProxyHeader {
    /** The maximum length of a version 1 header, including the line terminator. */
    private static final int MAX_V1_LENGTH = 107;

    /** The maximum length of a version 2 header, which leaves space for a client certificate after the addresses. */
    static final int MAX_LENGTH = 4096;

    /**
     * The maximum length of a version 2 header without its TLVs, in bytes: the 16-byte fixed part plus the largest
     * address block (for Unix domain sockets). Netty's decoder adds this length to its TLV limit.
     */
    private static final int ADDRESSES = 16 + 216;

    /** A heap allocator, so that the buffers of an incomplete header need not be released. */
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    private final EmbeddedChannel channel =
            // Netty's decoder works only inside a channel pipeline.
            channel(new KeepOpen(), new HAProxyMessageDecoder(MAX_LENGTH - ADDRESSES));

    private int consumed;
    private @Nullable ClientAddresses addresses;

    /**
     * A handler that ignores close requests. Netty's decoder closes the channel on a malformed header, and closing
     * would make it try to decode the remaining bytes.
     */
    private static final class KeepOpen extends ChannelOutboundHandlerAdapter {
        @Override
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            promise.setSuccess();
        }
    }

    private static EmbeddedChannel channel(ChannelHandler... handlers) {
        var channel = new EmbeddedChannel();
        channel.config().setAllocator(HEAP);
        channel.pipeline().addLast(handlers);
        return channel;
    }

    /**
     * Consumes the next bytes of the header, and leaves any bytes after the header in the buffer.
     *
     * @return whether the header is complete
     * @throws ProtocolException if the header is malformed or too long
     */
    boolean consume(ByteBuffer data) throws ProtocolException {
        var chunk = new byte[data.remaining()];
        data.get(chunk);
        consumed += chunk.length;
        try {
            channel.writeInbound(Unpooled.wrappedBuffer(chunk));
            HAProxyMessage message = channel.readInbound();
            if (message == null) {
                return false;
            }
            try {
                complete(data, message);
            } finally {
                message.release();
            }
            return true;
        } catch (DecoderException | IllegalArgumentException e) {
            var malformed = new ProtocolException("invalid PROXY header: " + e.getMessage());
            malformed.initCause(e);
            throw malformed;
        }
    }

    private void complete(ByteBuffer data, HAProxyMessage message) throws ProtocolException {
        ByteBuf rest = channel.readInbound();
        int trailing = rest == null ? 0 : rest.readableBytes();
        data.position(data.position() - trailing);
        if (message.protocolVersion() == HAProxyProtocolVersion.V1 && consumed - trailing > MAX_V1_LENGTH) {
            throw new ProtocolException("PROXY header of " + (consumed - trailing)
                    + " bytes is too long: expected at most " + MAX_V1_LENGTH);
        }
        addresses = caller(message);
    }

    private static @Nullable ClientAddresses caller(HAProxyMessage message) {
        HAProxyProxiedProtocol protocol = message.proxiedProtocol();
        boolean isTcp = protocol == HAProxyProxiedProtocol.TCP4 || protocol == HAProxyProxiedProtocol.TCP6;
        return message.command() == HAProxyCommand.PROXY && isTcp
                ? new ClientAddresses(
                        address(message.sourceAddress(), message.sourcePort()),
                        address(message.destinationAddress(), message.destinationPort()))
                : null;
    }

    private static InetSocketAddress address(String address, int port) {
        return new InetSocketAddress(IpAddress.parse(address).toInetAddress(), port);
    }

    /**
     * Returns the client addresses from the decoded header. Returns empty if the load balancer connected on its own
     * behalf (for example, for a health check), or if the client has no IP address.
     */
    Optional<ClientAddresses> caller() {
        return Optional.ofNullable(addresses);
    }

    /**
     * Encodes a PROXY protocol header of the given version. Returns an empty array if the PROXY protocol is disabled.
     */
    static byte[] of(PortOptions.Proxy version, ClientAddresses caller) {
        if (version == PortOptions.Proxy.NONE) {
            return new byte[0];
        }
        InetAddress client = caller.client().getAddress();
        InetAddress destination = caller.destination().getAddress();
        boolean isIpv4 = client instanceof Inet4Address && destination instanceof Inet4Address;
        var encoder = channel(HAProxyMessageEncoder.INSTANCE);
        encoder.writeOutbound(new HAProxyMessage(
                version == PortOptions.Proxy.V1 ? HAProxyProtocolVersion.V1 : HAProxyProtocolVersion.V2,
                HAProxyCommand.PROXY,
                isIpv4 ? HAProxyProxiedProtocol.TCP4 : HAProxyProxiedProtocol.TCP6,
                format(client, isIpv4),
                format(destination, isIpv4),
                caller.client().getPort(),
                caller.destination().getPort()));
        ByteBuf header = encoder.readOutbound();
        try {
            return ByteBufUtil.getBytes(header);
        } finally {
            header.release();
        }
    }

    /**
     * Formats an address for a PROXY protocol header. The source and destination must have the same IP version, so if
     * only one of them is IPv4, it is written as an IPv4-mapped IPv6 address.
     */
    private static String format(InetAddress address, boolean isIpv4) {
        String literal = IpAddress.of(address).toString();
        return isIpv4 || !(address instanceof Inet4Address) ? literal : "::ffff:" + literal;
    }
}
