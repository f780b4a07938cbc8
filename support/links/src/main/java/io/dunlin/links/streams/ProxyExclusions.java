package io.dunlin.links.streams;

import io.dunlin.gossip.transport.HostPort;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The entries of {@code NO_PROXY} or {@code http.nonProxyHosts}. Names are compared as text and are never resolved. An
 * entry that is not understood matches nothing, because the variable is shared with programs that have other syntaxes.
 */
public record ProxyExclusions(List<String> entries) {
    /** Parses a list that is separated by commas or white space. */
    public static ProxyExclusions parse(String list) {
        return new ProxyExclusions(Arrays.stream(list.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                .filter(entry -> !entry.isEmpty())
                .toList());
    }

    public boolean contains(HostPort target) {
        return entries.stream().anyMatch(entry -> matches(entry, target));
    }

    private static boolean matches(String entry, HostPort target) {
        if (entry.endsWith("*")) {
            return target.host().toLowerCase(Locale.ROOT).startsWith(entry.substring(0, entry.length() - 1));
        }
        InetAddress address = target.address().getAddress();
        try {
            int slash = entry.indexOf('/');
            if (slash >= 0) {
                InetAddress network =
                        HostPort.parse(entry.substring(0, slash), 0).address().getAddress();
                return address != null
                        && network != null
                        && isInRange(address, network, Integer.parseInt(entry.substring(slash + 1)));
            }
            HostPort excluded = HostPort.parse(entry.replaceFirst("^\\*?\\.", ""), target.port());
            if (excluded.port() != target.port()) {
                return false;
            }
            if (address != null) {
                return address.equals(excluded.address().getAddress());
            }
            return ("." + target.host().toLowerCase(Locale.ROOT)).endsWith("." + excluded.host());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static boolean isInRange(InetAddress address, InetAddress network, int prefixLength) {
        byte[] first = address.getAddress();
        byte[] second = network.getAddress();
        int differingBits =
                new BigInteger(1, first).xor(new BigInteger(1, second)).bitLength();
        return first.length == second.length
                && prefixLength >= 0
                && differingBits <= first.length * Byte.SIZE - prefixLength;
    }
}
