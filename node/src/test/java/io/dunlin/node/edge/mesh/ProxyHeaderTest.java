package io.dunlin.node.edge.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.PortOptions.Proxy;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests headers against sections 2.1 and 2.2 of HAProxy's PROXY protocol specification. */
class ProxyHeaderTest {
    private static final String SIGNATURE = "0d0a0d0a000d0a515549540a";
    private static final String IPV4 = SIGNATURE + "2111000c" + "c0a80001" + "c0a8000b" + "dc0401bb";
    private static final byte[] PAYLOAD = ascii("GET / HTTP/1.1\r\n\r\n");

    private static ClientAddresses caller(String client, int port, String called, int calledPort) {
        return new ClientAddresses(
                new InetSocketAddress(IpAddress.parse(client).toInetAddress(), port),
                new InetSocketAddress(IpAddress.parse(called).toInetAddress(), calledPort));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] hex(String bytes) {
        return HexFormat.of().parseHex(bytes);
    }

    /** Parses a header followed by payload, in chunks of every length up to the whole input. */
    private static ProxyHeader read(byte[] header) throws ProtocolException {
        byte[] all = ByteBuffer.allocate(header.length + PAYLOAD.length)
                .put(header)
                .put(PAYLOAD)
                .array();
        var last = new ProxyHeader();
        for (int length = 1; length <= all.length; length++) {
            last = new ProxyHeader();
            boolean isComplete = false;
            int at = 0;
            while (!isComplete) {
                var piece = ByteBuffer.wrap(all, at, Math.min(length, all.length - at));
                isComplete = last.consume(piece);
                at = piece.position();
            }
            assertThat(at).as("in pieces of " + length).isEqualTo(header.length);
        }
        return last;
    }

    @ParameterizedTest
    @CsvSource({
        "PROXY TCP4 192.168.0.1 192.168.0.11 56324 443, 192.168.0.1, 56324, 192.168.0.11, 443",
        "PROXY TCP4 255.255.255.255 255.255.255.255 65535 65535, 255.255.255.255, 65535, 255.255.255.255, 65535",
        "PROXY TCP6 ffff:f:f:f:f:f:f:ffff 2001:db8::1 65535 80, ffff:f:f:f:f:f:f:ffff, 65535, 2001:db8::1, 80",
    })
    void readsTheLinesOfVersion1(String line, String client, int port, String called, int calledPort)
            throws ProtocolException {
        assertThat(read(ascii(line + "\r\n")).caller()).contains(caller(client, port, called, calledPort));
    }

    @Test
    void readsVersion2AndSkipsWhatFollowsTheAddresses() throws ProtocolException {
        ClientAddresses expected = caller("192.168.0.1", 56324, "192.168.0.11", 443);
        assertThat(read(hex(IPV4)).caller()).contains(expected);
        String withAuthority = IPV4.replace("2111000c", "21110014") + "020005" + "6261736531";
        assertThat(read(hex(withAuthority)).caller()).contains(expected);
        String ipv6 = SIGNATURE + "21210024" + "20010db8000000000000000000000001" + "20010db8000000000000000000000002"
                + "dc0401bb";
        assertThat(read(hex(ipv6)).caller()).contains(caller("2001:db8::1", 56324, "2001:db8::2", 443));
    }

    @Test
    void aHeaderMayOmitTheClientAddress() throws ProtocolException {
        assertThat(read(ascii("PROXY UNKNOWN\r\n")).caller()).isEmpty();
        assertThat(read(ascii("PROXY UNKNOWN ffff:f:f:f:f:f:f:ffff ffff:f:f:f:f:f:f:ffff 65535 65535\r\n"))
                        .caller())
                .isEmpty();
        assertThat(read(hex(SIGNATURE + "20000000")).caller()).as("LOCAL").isEmpty();
        assertThat(read(hex(IPV4.replace("2111000c", "2011000c"))).caller())
                .as("LOCAL with addresses")
                .isEmpty();
        assertThat(read(hex(SIGNATURE + "21000000")).caller())
                .as("PROXY, UNSPEC")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1\r\n",
                "PROXY TCP4 192.168.0.1\r\n",
                "PROXY  \r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 -80 443\r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 + 443\r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 80  443\r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 4294967376 443\r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 70000 443\r\n",
                "PROXY TCP4 2001:db8::1 192.168.0.11 56324 443\r\n",
                "PROXY TCP6 fe80::1%eth0 fe80::2 56324 443\r\n",
                "PROXY UDP4 192.168.0.1 192.168.0.11 56324 443\r\n",
                "proxy TCP4 192.168.0.1 192.168.0.11 56324 443\r\n",
            })
    void refusesOtherLines(String line) {
        assertThatThrownBy(() -> read(ascii(line))).isInstanceOf(ProtocolException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3111000c", "2211000c", "21110004", "21ff000c"})
    void refusesOtherVersionsCommandsAndLengths(String fields) {
        assertThatThrownBy(() -> read(hex(IPV4.replace("2111000c", fields)))).isInstanceOf(ProtocolException.class);
    }

    @Test
    void enforcesTheMaximumLength() throws ProtocolException {
        String start = "PROXY UNKNOWN ";
        assertThat(read(ascii(start + "x".repeat(105 - start.length()) + "\r\n"))
                        .caller())
                .isEmpty();
        assertThatThrownBy(() -> read(ascii(start + "x".repeat(106 - start.length()) + "\r\n")))
                .hasMessageContaining("108 bytes is too long: expected at most 107");
        assertThatThrownBy(() -> new ProxyHeader().consume(ByteBuffer.wrap(ascii("x".repeat(200)))))
                .isInstanceOf(ProtocolException.class);
        assertThat(new ProxyHeader().consume(local(ProxyHeader.MAX_LENGTH))).isTrue();
        assertThatThrownBy(() -> new ProxyHeader().consume(local(ProxyHeader.MAX_LENGTH + 1)))
                .isInstanceOf(ProtocolException.class);
    }

    /** Returns a version 2 LOCAL header of the given length. */
    private static ByteBuffer local(int bytes) {
        return ByteBuffer.allocate(bytes)
                .put(hex(SIGNATURE + "2000"))
                .putShort((short) (bytes - 16))
                .rewind();
    }

    @Test
    void writesWhatItReads() throws ProtocolException {
        ClientAddresses ipv4 = caller("192.168.0.1", 56324, "192.168.0.11", 443);
        assertThat(ProxyHeader.of(Proxy.NONE, ipv4)).isEmpty();
        assertThat(ProxyHeader.of(Proxy.V1, ipv4))
                .asString(StandardCharsets.US_ASCII)
                .isEqualTo("PROXY TCP4 192.168.0.1 192.168.0.11 56324 443\r\n");
        assertThat(ProxyHeader.of(Proxy.V2, ipv4)).isEqualTo(hex(IPV4));
        ClientAddresses ipv6 = caller("2001:db8::1", 56324, "2001:db8::2", 443);
        ClientAddresses mixed = caller("192.168.0.1", 56324, "2001:db8::2", 443);
        for (Proxy version : new Proxy[] {Proxy.V1, Proxy.V2}) {
            assertThat(read(ProxyHeader.of(version, ipv6)).caller()).contains(ipv6);
            assertThat(read(ProxyHeader.of(version, mixed)).caller()).contains(mixed);
        }
    }
}
