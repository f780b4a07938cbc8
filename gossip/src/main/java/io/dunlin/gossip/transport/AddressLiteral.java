package io.dunlin.gossip.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses IP addresses as {@code InetAddress.ofLiteral} does, which Java 21 lacks. It never performs a DNS lookup. */
final class AddressLiteral {
    private static final Pattern IPV4 = Pattern.compile("(?=.{1,15}$)\\d+(\\.\\d+){0,3}");

    private AddressLiteral() {}

    /** Returns the address, or empty if the text is not one. An IPv6 address must not be in brackets. */
    static Optional<InetAddress> parse(String text) {
        try {
            if (text.indexOf(':') >= 0) {
                // The JDK never looks up a string in brackets.
                return Optional.of(InetAddress.getByName("[" + text + "]"));
            }
            return IPV4.matcher(text).matches() ? ipv4(text.split("\\.", -1)) : Optional.empty();
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }

    /** The last part fills all remaining bytes, so 10.1 is 10.0.0.1. */
    private static Optional<InetAddress> ipv4(String[] parts) throws UnknownHostException {
        long address = 0;
        for (int i = 0; i < parts.length; i++) {
            int bits = i == parts.length - 1 ? Integer.SIZE - Byte.SIZE * i : Byte.SIZE;
            long part = Long.parseLong(parts[i]);
            if (part >> bits != 0) {
                return Optional.empty();
            }
            address = address << bits | part;
        }
        return Optional.of(InetAddress.getByAddress(
                ByteBuffer.allocate(Integer.BYTES).putInt((int) address).array()));
    }
}
