package io.dunlin.node.edge.mesh;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dunlin.common.log.PrintableText;
import io.dunlin.node.PortOptions;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes PROXY protocol headers, versions 1 and 2 (HAProxy's doc/proxy-protocol.txt). A load balancer sends
 * this header to convey the original client's address. An instance reads one header, which may span several reads. Not
 * thread-safe.
 *
 * <p>Version 1 (section 2.1) is a line such as {@code PROXY TCP4 192.0.2.1 192.0.2.2 56324 443}, ended by CRLF, which spaces may precede. Version 2
 * (section 2.2) is binary:
 *
 * <pre>
 * 0           12                 13                  14       16
 * | signature | version, command | family, transport | length | two addresses, two ports | TLVs |
 * </pre>
 *
 * The lengths of the TLVs are checked, and their values are ignored.
 */
final class ProxyHeader {
    /** The maximum length of a version 2 header, which leaves space for a client certificate after the addresses. */
    static final int MAX_LENGTH = 4096;

    /** The maximum length of a version 1 header, including the line terminator. */
    private static final int MAX_V1_LENGTH = 107;

    private static final byte[] V1_SIGNATURE = "PROXY ".getBytes(ISO_8859_1);
    private static final byte[] V2_SIGNATURE = "\r\n\r\n\0\r\nQUIT\n".getBytes(ISO_8859_1);

    /** Section 2.1 forbids a sign and leading zeros, but they are tolerated. The number is always decimal. */
    private static final Pattern V1_PORT = Pattern.compile("\\+?0*[0-9]{1,5}");

    private static final Pattern TRAILING_SPACES = Pattern.compile(" +\\z");
    private static final int MAX_PORT = 65_535;

    /** Zeros that the JDK tolerates in an IPv6 address: in a group of five digits, or in an embedded IPv4 address. */
    private static final Pattern EXCESS_ZEROS = Pattern.compile("\\p{XDigit}{5}|:0[0-9]+\\.|\\.0[0-9]");

    private static final int COMMAND_OFFSET = 12;
    private static final int PROTOCOL_OFFSET = 13;
    private static final int LENGTH_OFFSET = 14;
    private static final int ADDRESSES_OFFSET = 16;

    private static final int COMMAND_LOCAL = 0x20;
    private static final int COMMAND_PROXY = 0x21;

    private static final int UNSPECIFIED = 0x00;
    private static final int TCP4 = 0x11;
    private static final int UDP4 = 0x12;
    private static final int TCP6 = 0x21;
    private static final int UDP6 = 0x22;
    private static final int UNIX_STREAM = 0x31;
    private static final int UNIX_DATAGRAM = 0x32;

    private static final int IPV4_ADDRESSES_LENGTH = 12;
    private static final int IPV6_ADDRESSES_LENGTH = 36;
    private static final int UNIX_ADDRESSES_LENGTH = 216;
    private static final int TLV_HEADER_LENGTH = 3;

    /** The bytes received so far. A version 2 header gets a buffer of its exact size once its length is known. */
    private ByteBuffer received = ByteBuffer.allocate(MAX_V1_LENGTH);

    private @Nullable ClientAddresses addresses;

    /**
     * Consumes the next bytes of the header, and leaves any bytes after the header in the buffer. Must not be called
     * again after it has returned true or thrown.
     *
     * @return whether the header is complete
     * @throws ProtocolException if the header is malformed or too long
     */
    boolean consume(ByteBuffer data) throws ProtocolException {
        while (data.hasRemaining()) {
            if (!received.hasRemaining()) {
                throw tooLong("at least " + (MAX_V1_LENGTH + 1), MAX_V1_LENGTH);
            }
            received.put(data.get());
            if (received.get(0) == V1_SIGNATURE[0] ? advanceV1() : advanceV2()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the client addresses from the decoded header. Returns empty if the load balancer connected on its own
     * behalf (for example, for a health check), or if the client has no IP address.
     */
    Optional<ClientAddresses> caller() {
        return Optional.ofNullable(addresses);
    }

    /** Checks the byte that was received last, so that a client without a header is refused at once. */
    private void checkSignature(byte[] signature) throws ProtocolException {
        int last = received.position() - 1;
        if (last < signature.length && received.get(last) != signature[last]) {
            throw invalid(String.format(
                    Locale.ROOT,
                    "byte %d is 0x%02x: expected the signature of version 1 or 2",
                    last,
                    received.get(last)));
        }
    }

    private boolean advanceV1() throws ProtocolException {
        checkSignature(V1_SIGNATURE);
        int length = received.position();
        if (received.get(length - 1) != '\n' || received.get(length - 2) != '\r') {
            return false;
        }
        addresses = parseV1(new String(received.array(), 0, length - 2, ISO_8859_1));
        return true;
    }

    private static @Nullable ClientAddresses parseV1(String line) throws ProtocolException {
        String[] fields = TRAILING_SPACES.matcher(line).replaceFirst("").split(" ", -1);
        String protocol = fields.length > 1 ? fields[1] : "";
        if (protocol.equals("UNKNOWN")) {
            return null;
        }
        boolean isIpv4 = protocol.equals("TCP4");
        if (fields.length != 6 || !(isIpv4 || protocol.equals("TCP6"))) {
            throw invalid(quoted(line) + ": expected UNKNOWN, or TCP4 or TCP6 with two addresses and two ports");
        }
        return new ClientAddresses(
                socketAddress(parseAddress(fields[2], isIpv4), parsePort(fields[4])),
                socketAddress(parseAddress(fields[3], isIpv4), parsePort(fields[5])));
    }

    private static IpAddress parseAddress(String text, boolean isIpv4) throws ProtocolException {
        IllegalArgumentException cause = null;
        if (text.contains(":") != isIpv4 && !EXCESS_ZEROS.matcher(text).find()) {
            try {
                return IpAddress.parse(text);
            } catch (IllegalArgumentException e) {
                cause = e;
            }
        }
        ProtocolException failure = invalid(quoted(text) + " is not an " + (isIpv4 ? "IPv4" : "IPv6") + " address");
        failure.initCause(cause);
        throw failure;
    }

    private static int parsePort(String text) throws ProtocolException {
        if (!V1_PORT.matcher(text).matches() || Integer.parseInt(text) > MAX_PORT) {
            throw invalid("port " + quoted(text) + ": expected 0 to " + MAX_PORT);
        }
        return Integer.parseInt(text);
    }

    private boolean advanceV2() throws ProtocolException {
        checkSignature(V2_SIGNATURE);
        if (received.position() == ADDRESSES_OFFSET) {
            int length = ADDRESSES_OFFSET + received.getChar(LENGTH_OFFSET);
            if (length > MAX_LENGTH) {
                throw tooLong(Integer.toString(length), MAX_LENGTH);
            }
            received = ByteBuffer.wrap(Arrays.copyOf(received.array(), length)).position(ADDRESSES_OFFSET);
        }
        if (received.hasRemaining()) {
            return false;
        }
        addresses = parseV2(received);
        return true;
    }

    private static @Nullable ClientAddresses parseV2(ByteBuffer header) throws ProtocolException {
        int command = Byte.toUnsignedInt(header.get(COMMAND_OFFSET));
        if (command != COMMAND_LOCAL && command != COMMAND_PROXY) {
            throw invalid("version and command 0x%02x: expected 0x20 (LOCAL) or 0x21 (PROXY)".formatted(command));
        }
        int protocol = Byte.toUnsignedInt(header.get(PROTOCOL_OFFSET));
        if (command == COMMAND_LOCAL || protocol == UNSPECIFIED) {
            return null;
        }
        int addressesLength = addressesLength(protocol);
        header.position(ADDRESSES_OFFSET);
        if (header.remaining() < addressesLength) {
            throw invalid(header.remaining() + " bytes of addresses: expected " + addressesLength);
        }
        checkTlvs(header, ADDRESSES_OFFSET + addressesLength);
        if (protocol != TCP4 && protocol != TCP6) {
            return null;
        }
        IpAddress client = readAddress(header, protocol == TCP4);
        IpAddress destination = readAddress(header, protocol == TCP4);
        return new ClientAddresses(
                socketAddress(client, header.getChar()), socketAddress(destination, header.getChar()));
    }

    private static int addressesLength(int protocol) throws ProtocolException {
        return switch (protocol) {
            case TCP4, UDP4 -> IPV4_ADDRESSES_LENGTH;
            case TCP6, UDP6 -> IPV6_ADDRESSES_LENGTH;
            case UNIX_STREAM, UNIX_DATAGRAM -> UNIX_ADDRESSES_LENGTH;
            default ->
                throw invalid(
                        "family and transport 0x%02x: expected TCP, UDP, a Unix socket or 0x00".formatted(protocol));
        };
    }

    /** Checks that each TLV ends within the header. A remainder that is too short to hold a value is padding. */
    private static void checkTlvs(ByteBuffer header, int offset) throws ProtocolException {
        while (header.limit() - offset > TLV_HEADER_LENGTH) {
            int length = header.getChar(offset + 1);
            offset += TLV_HEADER_LENGTH;
            if (length > header.limit() - offset) {
                throw invalid("TLV of " + length + " bytes: expected at most " + (header.limit() - offset));
            }
            offset += length;
        }
    }

    private static IpAddress readAddress(ByteBuffer header, boolean isIpv4) {
        return isIpv4 ? IpAddress.ofIpv4(header.getInt()) : new IpAddress(header.getLong(), header.getLong());
    }

    private static InetSocketAddress socketAddress(IpAddress address, int port) {
        return new InetSocketAddress(address.toInetAddress(), port);
    }

    private static String quoted(String text) {
        return '"' + PrintableText.of(text) + '"';
    }

    private static ProtocolException invalid(String reason) {
        return new ProtocolException("invalid PROXY header: " + reason);
    }

    private static ProtocolException tooLong(String length, int limit) {
        return new ProtocolException("PROXY header of " + length + " bytes is too long: expected at most " + limit);
    }

    /**
     * Encodes a PROXY protocol header of the given version. Returns an empty array if the PROXY protocol is disabled.
     * Both addresses must have the same IP version, so if only one is IPv4, it is written as an IPv4-mapped address.
     */
    static byte[] of(PortOptions.Proxy version, ClientAddresses caller) {
        if (version == PortOptions.Proxy.NONE) {
            return new byte[0];
        }
        IpAddress client = IpAddress.of(caller.client().getAddress());
        IpAddress destination = IpAddress.of(caller.destination().getAddress());
        int clientPort = caller.client().getPort();
        int destinationPort = caller.destination().getPort();
        boolean isIpv4 = client.isIpv4() && destination.isIpv4();
        if (version == PortOptions.Proxy.V1) {
            String line = "PROXY " + (isIpv4 ? "TCP4 " : "TCP6 ") + format(client, isIpv4) + " "
                    + format(destination, isIpv4) + " " + clientPort + " " + destinationPort + "\r\n";
            return line.getBytes(ISO_8859_1);
        }
        int length = isIpv4 ? IPV4_ADDRESSES_LENGTH : IPV6_ADDRESSES_LENGTH;
        ByteBuffer header = ByteBuffer.allocate(ADDRESSES_OFFSET + length)
                .put(V2_SIGNATURE)
                .put((byte) COMMAND_PROXY)
                .put((byte) (isIpv4 ? TCP4 : TCP6))
                .putShort((short) length);
        if (isIpv4) {
            header.putInt(client.lowInt()).putInt(destination.lowInt());
        } else {
            header.putLong(client.high()).putLong(client.low());
            header.putLong(destination.high()).putLong(destination.low());
        }
        return header.putShort((short) clientPort)
                .putShort((short) destinationPort)
                .array();
    }

    private static String format(IpAddress address, boolean isIpv4) {
        return address.isIpv4() && !isIpv4 ? "::ffff:" + address : address.toString();
    }
}
