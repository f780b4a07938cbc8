package io.dunlin.node.edge.mesh;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.PortOptions.Proxy;
import io.dunlin.vxlan.wire.IpAddress;
import io.netty.buffer.ByteBuf;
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
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the parser and the encoder with Netty's, which release 0.2.0 uses. */
class ProxyHeaderDifferentialTest {
    private static final String SIGNATURE = "0d0a0d0a000d0a515549540a";

    /** What Netty accepts although it is ambiguous: a leading zero, which may mean octal, in an embedded IPv4 address. */
    private static final Pattern FORBIDDEN = Pattern.compile("(?s)PROXY TCP.*(:0[0-9]+\\.|\\.0[0-9]).*");

    /** What Netty refuses although it is valid: port 0, or an embedded IPv4 address with a prefix other than ::ffff. */
    private static final Pattern ALLOWED = Pattern.compile("(?s)PROXY TCP.*( \\+?0+[ \r]|(?<! ::ffff):[0-9]+\\.).*");

    private final Random random = new Random(46);

    private record Header(int length, Optional<ClientAddresses> caller) {}

    @ParameterizedTest
    @EnumSource(names = {"V1", "V2"})
    void bothWriteTheSameBytesAndReadThemBack(Proxy version) {
        for (int i = 0; i < 1000; i++) {
            IpAddress client = randomAddress();
            IpAddress destination = randomAddress();
            var caller = new ClientAddresses(
                    new InetSocketAddress(client.toInetAddress(), 1 + random.nextInt(65_535)),
                    new InetSocketAddress(destination.toInetAddress(), 1 + random.nextInt(65_535)));
            boolean isIpv4 = client.isIpv4() && destination.isIpv4();
            EmbeddedChannel encoder = channel(HAProxyMessageEncoder.INSTANCE);
            encoder.writeOutbound(new HAProxyMessage(
                    HAProxyProtocolVersion.valueOf(version.name()),
                    HAProxyCommand.PROXY,
                    isIpv4 ? HAProxyProxiedProtocol.TCP4 : HAProxyProxiedProtocol.TCP6,
                    (client.isIpv4() && !isIpv4 ? "::ffff:" : "") + client,
                    (destination.isIpv4() && !isIpv4 ? "::ffff:" : "") + destination,
                    caller.client().getPort(),
                    caller.destination().getPort()));

            byte[] bytes = ProxyHeader.of(version, caller);

            assertThat(bytes).isEqualTo(ByteBufUtil.getBytes(encoder.readOutbound()));
            assertThat(ours(bytes))
                    .isEqualTo(new Header(bytes.length, Optional.of(caller)))
                    .isEqualTo(nettys(bytes));
        }
    }

    private IpAddress randomAddress() {
        return random.nextBoolean()
                ? IpAddress.ofIpv4(random.nextInt())
                : new IpAddress(random.nextLong() << random.nextInt(64), random.nextLong() >>> random.nextInt(64));
    }

    @Test
    void bothAgreeOnEveryCommandAndProtocolOfVersion2() {
        for (int value = 0; value < 256; value++) {
            for (String fields : List.of("%02x11", "20%02x", "21%02x")) {
                for (int length : new int[] {0, 11, 12, 35, 36, 215, 216}) {
                    byte[] bytes = HexFormat.of()
                            .parseHex(SIGNATURE + (fields + "%04x").formatted(value, length) + "00".repeat(length + 1));

                    assertThat(ours(bytes)).as(HexFormat.of().formatHex(bytes)).isEqualTo(nettys(bytes));
                }
            }
        }
    }

    @Test
    void bothAgreeOnDamagedHeadersOfVersion2() {
        byte[] valid = HexFormat.of()
                .parseHex(SIGNATURE + "2111001b" + "c0a80001c0a8000bdc0401bb" + "0200056261736531" + "04000400000000"
                        + "474554");
        // Netty also parses the value of a TLV of type 0x20 (SSL), so no damage has that value.
        compareDamaged(valid, new byte[] {0, 1, 2, 3, 4, 5, 10, 12, 13, 0x11, 0x12, 0x18, 0x21, 0x31, -1});
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "PROXY TCP4 192.168.0.1 10.0.0.255 56324 443",
                "PROXY TCP6 2001:db8::1 ::ffff:192.168.0.11 65535 80",
                "PROXY TCP6 1:2:3:4:5:6:7:8 :: 1 2",
                "PROXY UNKNOWN x"
            })
    void bothAgreeOnDamagedHeadersOfVersion1(String line) {
        compareDamaged((line + "\r\nGET").getBytes(ISO_8859_1), " \r\n\t\0.:+-%[012469afgP\u00b2".getBytes(ISO_8859_1));
    }

    /** Compares the parsers on every truncation, and on random replacements, insertions and deletions. */
    private void compareDamaged(byte[] valid, byte[] alphabet) {
        for (int length = 1; length <= valid.length; length++) {
            compare(Arrays.copyOf(valid, length));
        }
        int accepted = 0;
        int rounds = 3000;
        for (int i = 0; i < rounds; i++) {
            var damaged = new StringBuilder(new String(valid, ISO_8859_1));
            for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
                int at = random.nextInt(damaged.length());
                char value = (char) Byte.toUnsignedInt(alphabet[random.nextInt(alphabet.length)]);
                switch (random.nextInt(3)) {
                    case 0 -> damaged.setCharAt(at, value);
                    case 1 -> damaged.insert(at, value);
                    default -> damaged.deleteCharAt(at);
                }
            }
            accepted += compare(damaged.toString().getBytes(ISO_8859_1)) ? 1 : 0;
        }
        assertThat(accepted).isBetween(rounds / 50, rounds / 2);
    }

    private static boolean compare(byte[] bytes) {
        String text = new String(bytes, ISO_8859_1);
        Header ours = ours(bytes);
        Header nettys = nettys(bytes);
        boolean isKnownDifference = (ours == null && FORBIDDEN.matcher(text).matches())
                || (nettys == null && ALLOWED.matcher(text).matches());
        if (!isKnownDifference) {
            assertThat(ours)
                    .as(() -> text + " = " + HexFormat.of().formatHex(bytes))
                    .isEqualTo(nettys);
        }
        return ours != null;
    }

    @ParameterizedTest
    @ValueSource(strings = {"80 443 ", "80 443   ", "080 443", "00080 00443", "80 +443", "+000000000000080 443"})
    void bothAcceptHarmlessDeviationsFromTheSpecification(String ports) {
        byte[] bytes = ("PROXY TCP4 192.0.2.1 192.0.2.2 " + ports + "\r\n").getBytes(ISO_8859_1);
        var caller = new ClientAddresses(address("192.0.2.1", 80), address("192.0.2.2", 443));

        assertThat(ours(bytes))
                .isEqualTo(new Header(bytes.length, Optional.of(caller)))
                .isEqualTo(nettys(bytes));
    }

    @Test
    void onlyNettyAcceptsALeadingZeroInAnEmbeddedIpv4Address() {
        byte[] bytes = "PROXY TCP6 ::ffff:192.0.2.010 ::1 80 443\r\n".getBytes(ISO_8859_1);

        assertThat(ours(bytes)).isNull();
        assertThat(nettys(bytes)).isNotNull();
    }

    /** Returns null if the header is incomplete or invalid. */
    private static @Nullable Header ours(byte[] bytes) {
        var header = new ProxyHeader();
        var data = ByteBuffer.wrap(bytes);
        try {
            return header.consume(data) ? new Header(data.position(), header.caller()) : null;
        } catch (ProtocolException e) {
            return null;
        }
    }

    private static @Nullable Header nettys(byte[] bytes) {
        // The decoder closes the channel on a malformed header, which would make it decode the remaining bytes.
        var keepOpen = new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext context, ChannelPromise promise) {
                promise.setSuccess();
            }
        };
        EmbeddedChannel decoder = channel(keepOpen, new HAProxyMessageDecoder());
        try {
            decoder.writeInbound(Unpooled.wrappedBuffer(bytes));
            HAProxyMessage message = decoder.readInbound();
            if (message == null) {
                return null;
            }
            try {
                ByteBuf rest = decoder.readInbound();
                return new Header(bytes.length - (rest == null ? 0 : rest.readableBytes()), caller(message));
            } finally {
                message.release();
            }
        } catch (DecoderException | IllegalArgumentException e) {
            return null;
        }
    }

    private static Optional<ClientAddresses> caller(HAProxyMessage message) {
        HAProxyProxiedProtocol protocol = message.proxiedProtocol();
        boolean isTcp = protocol == HAProxyProxiedProtocol.TCP4 || protocol == HAProxyProxiedProtocol.TCP6;
        return message.command() == HAProxyCommand.PROXY && isTcp
                ? Optional.of(new ClientAddresses(
                        address(message.sourceAddress(), message.sourcePort()),
                        address(message.destinationAddress(), message.destinationPort())))
                : Optional.empty();
    }

    private static InetSocketAddress address(String address, int port) {
        return new InetSocketAddress(IpAddress.parse(address).toInetAddress(), port);
    }

    /** Returns a channel whose buffers are on the heap, so that they need not be released. */
    private static EmbeddedChannel channel(ChannelHandler... handlers) {
        var channel = new EmbeddedChannel();
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        channel.pipeline().addLast(handlers);
        return channel;
    }
}
