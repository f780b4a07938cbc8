package io.dunlin.agent.patch;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The overlay's names, in the form in which {@link InetAddress} presents those of the host. Thread-safe. */
final class OverlayNames {
    private final Overlay overlay;

    OverlayNames(Overlay overlay) {
        this.overlay = overlay;
    }

    /**
     * Like {@link Overlay#lookup}, but leaves literals and {@code localhost} to the host, whatever endpoints are called.
     * Each address carries the name as it was asked for, which TLS clients rely on.
     */
    Optional<List<InetAddress>> lookup(String name) {
        if (isLiteral(name) || isLocalhost(name)) {
            return Optional.empty();
        }
        Optional<List<InetAddress>> found = overlay.lookup(name);
        return found.isEmpty() ? found : Optional.of(named(name, found.get()));
    }

    /** Returns the addresses that {@link #lookup} has found as the JDK would, or throws if there are none. */
    InetAddress[] resolved(String name, List<InetAddress> addresses) throws UnknownHostException {
        if (addresses.isEmpty()) {
            throw overlay.sockets().unknownHost(name, "the name has no address on the overlay network");
        }
        return inPreferredOrder(name, addresses);
    }

    /** Returns the endpoint's own preferred address, with its name. */
    InetAddress localHost() throws UnknownHostException {
        List<InetAddress> own = new ArrayList<>();
        for (Overlay.Address address : overlay.addresses()) {
            own.add(address.address());
        }
        return inPreferredOrder(overlay.name(), named(overlay.name(), own))[0];
    }

    /** Returns the name of an overlay address. Like the JDK, this returns the literal if it has none. */
    String nameOf(InetAddress address) {
        return isOwn(address) ? overlay.name() : overlay.nameOf(address).orElse(address.getHostAddress());
    }

    boolean isOwn(InetAddress address) {
        for (Overlay.Address own : overlay.addresses()) {
            if (own.address().equals(address)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Applies {@code java.net.preferIPv4Stack} and {@code java.net.preferIPv6Addresses}. They are read on each call,
     * because a program may set them at the start of {@code main}.
     *
     * @throws UnknownHostException if no address remains
     */
    static InetAddress[] inPreferredOrder(String name, List<InetAddress> addresses) throws UnknownHostException {
        return inOrder(name, addresses, isIpv4Only(), Boolean.getBoolean(AddressPreferences.IPV6_ADDRESSES));
    }

    static InetAddress[] inOrder(String name, List<InetAddress> addresses, boolean ipv4Only, boolean ipv6First)
            throws UnknownHostException {
        List<InetAddress> preferred = new ArrayList<>();
        List<InetAddress> others = new ArrayList<>();
        for (InetAddress address : addresses) {
            if (!ipv4Only || address instanceof Inet4Address) {
                (ipv6First == address instanceof Inet6Address ? preferred : others).add(address);
            }
        }
        preferred.addAll(others);
        if (preferred.isEmpty()) {
            throw new UnknownHostException(
                    name + ": the name has only IPv6 addresses, and java.net.preferIPv4Stack is set");
        }
        return preferred.toArray(new InetAddress[0]);
    }

    static boolean isIpv4Only() {
        return "true".equals(System.getProperty("java.net.preferIPv4Stack"));
    }

    private static List<InetAddress> named(String name, List<InetAddress> addresses) {
        List<InetAddress> named = new ArrayList<>(addresses.size());
        for (InetAddress address : addresses) {
            try {
                named.add(InetAddress.getByAddress(name, address.getAddress()));
            } catch (UnknownHostException e) {
                throw new IllegalArgumentException("invalid address " + address, e);
            }
        }
        return named;
    }

    /** Returns whether the JDK would parse or reject the text instead of resolving it. */
    private static boolean isLiteral(String name) {
        boolean numeric = true;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == ':' || c == '[' || c == 0) {
                return true;
            }
            numeric &= c == '.' || (c >= '0' && c <= '9');
        }
        return numeric;
    }

    /** RFC 6761, section 6.3. */
    private static boolean isLocalhost(String name) {
        String labels = "." + name.toLowerCase(Locale.ROOT);
        return labels.endsWith(".localhost") || labels.endsWith(".localhost.");
    }
}
