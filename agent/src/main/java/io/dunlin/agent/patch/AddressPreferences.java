package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code java.net.preferIPv4Stack} and {@code java.net.preferIPv6Addresses} to the application's lookups, interfaces
 * and wildcard sockets. The JDK itself stays dual-stack, because the node may already use IPv6.
 */
final class AddressPreferences implements LateProperties {
    static final String IPV4_STACK = "java.net.preferIPv4Stack";
    static final String IPV6_ADDRESSES = "java.net.preferIPv6Addresses";

    private static final String ADDRESS = "Ljava/net/InetAddress;";
    private static final String STATIC = "static java.net.InetAddress.";
    private static final String INTERFACE = "java.net.NetworkInterface.";
    private static final Patch LOOKUP =
            Patch.after(STATIC + "getAddressesFromNameService(Ljava/lang/String;)[" + ADDRESS);
    private static final Patch WILDCARD = Patch.before(STATIC + "anyLocalAddress()" + ADDRESS);
    private static final Patch LOOPBACK = Patch.before(STATIC + "getLoopbackAddress()" + ADDRESS);
    private static final Patch ENUMERATION = Patch.after(INTERFACE + "getInetAddresses()Ljava/util/Enumeration;");
    private static final Patch STREAM = Patch.after(INTERFACE + "inetAddresses()Ljava/util/stream/Stream;");
    private static final Patch BINDINGS = Patch.after(INTERFACE + "getInterfaceAddresses()Ljava/util/List;");
    private static final Patch BIND = Patch.before(
                    "static sun.nio.ch.Net.bind(Ljava/net/ProtocolFamily;Ljava/io/FileDescriptor;" + ADDRESS + "I)V")
            .using("sun.nio.ch.Net.bind0");

    private static final byte[] IPV6_WILDCARD = new byte[16];
    private static final byte[] IPV6_LOOPBACK = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    /** A dual-stack socket that is bound to {@code ::ffff:0.0.0.0} receives only IPv4. */
    private static final byte[] MAPPED_WILDCARD = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 0, 0, 0, 0};

    private final JavaBase javaBase;
    private final Class<?> net;
    private final Method bind;
    private boolean isPatched;
    private volatile boolean isIpv4Only;
    private volatile boolean isIpv6First;

    AddressPreferences(JavaBase javaBase) {
        this.javaBase = javaBase;
        net = javaBase.type("sun.nio.ch.Net");
        bind = javaBase.method(net, "bind", ProtocolFamily.class, FileDescriptor.class, InetAddress.class, int.class);
    }

    @Override
    public boolean apply(String name, String value) throws ReflectiveOperationException, IOException {
        // Without IPv6, neither property changes anything.
        if (!isPatched && (boolean) javaBase.method(net, "isIPv6Available").invoke(null)) {
            javaBase.patch("DunlinAddressHooks", hooks());
            isPatched = true;
        }
        isIpv4Only = OverlayNames.isIpv4Only();
        isIpv6First = !isIpv4Only && Boolean.getBoolean(IPV6_ADDRESSES);
        return !value.equalsIgnoreCase("system"); // The system's order is lost before a hook sees the addresses.
    }

    private Map<Patch, Hook> hooks() throws IOException {
        InetAddress wildcard = InetAddress.getByAddress("::", IPV6_WILDCARD);
        InetAddress loopback = InetAddress.getByAddress("localhost", IPV6_LOOPBACK);
        boolean hasLoopback = NetworkInterface.getByInetAddress(loopback) != null;
        return Map.of(
                LOOKUP, this::order,
                WILDCARD, _ -> isIpv6First && !Caller.isNode() ? wildcard : null,
                LOOPBACK, _ -> isIpv6First && hasLoopback && !Caller.isNode() ? loopback : null,
                ENUMERATION,
                        ifIpv4Only(values ->
                                Collections.enumeration(ipv4(Collections.list((Enumeration<?>) values[1]).stream()))),
                STREAM, ifIpv4Only(values -> ipv4((Stream<?>) values[1]).stream()),
                BINDINGS, ifIpv4Only(values -> ipv4(((List<?>) values[1]).stream())),
                BIND, ifIpv4Only(this::bindToIpv4));
    }

    private Hook ifIpv4Only(Hook hook) {
        return values -> isIpv4Only && !Caller.isNode() ? hook.call(values) : null;
    }

    private @Nullable Object order(Object[] values) throws IOException {
        if (!(isIpv4Only || isIpv6First) || Caller.isNode()) {
            return null;
        }
        List<InetAddress> found = List.of((InetAddress[]) values[values.length - 1]);
        return OverlayNames.inOrder((String) values[0], found, isIpv4Only, isIpv6First);
    }

    private static List<?> ipv4(Stream<?> addresses) {
        return addresses
                .filter(each ->
                        (each instanceof InterfaceAddress bound ? bound.getAddress() : each) instanceof Inet4Address)
                .collect(Collectors.toList());
    }

    private @Nullable Object bindToIpv4(Object[] values) throws IOException {
        if (StandardProtocolFamily.INET.equals(values[0]) || !((InetAddress) values[2]).isAnyLocalAddress()) {
            return null;
        }
        InetAddress mapped = Inet6Address.getByAddress(null, MAPPED_WILDCARD, 0);
        LateProperties.invoke(bind, null, values[0], values[1], mapped, values[3]);
        return true;
    }
}
