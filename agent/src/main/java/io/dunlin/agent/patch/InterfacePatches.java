package io.dunlin.agent.patch;

import static java.util.Objects.requireNonNull;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the interface {@code dunlin0} to {@link NetworkInterface}. Cluster software chooses the address that it
 * advertises from the list of interfaces, and would otherwise use the underlay without saying so. The node lists only
 * the host's interfaces.
 *
 * <p>In a private JVM, and in a network with multicast, the application's list
 * has only {@code dunlin0} and loopback, as in a container.
 * Coming first is not enough: Ignite advertises every address, and JGroups prefers {@code eth0}, so members would silently
 * form their cluster on the underlay. The host's interfaces can still be found by name, index or address.
 */
final class InterfacePatches implements PatchGroup {
    private static final String NAME = "dunlin0";

    /** No interface of the kernel has this index, and it wins in programs that choose the lowest one. */
    private static final int INDEX = 0;

    private static final String TYPE = "java.net.NetworkInterface.";
    private static final String STATIC = "static " + TYPE;
    private static final String RESULT = "Ljava/net/NetworkInterface;";
    private static final Patch ENUMERATION = Patch.after(STATIC + "getNetworkInterfaces()Ljava/util/Enumeration;");
    private static final Patch STREAM = Patch.after(STATIC + "networkInterfaces()Ljava/util/stream/Stream;");
    private static final Patch BY_NAME = Patch.before(STATIC + "getByName(Ljava/lang/String;)" + RESULT);
    private static final Patch BY_INDEX = Patch.before(STATIC + "getByIndex(I)" + RESULT);
    private static final Patch BY_ADDRESS = Patch.before(STATIC + "getByInetAddress(Ljava/net/InetAddress;)" + RESULT);

    // These methods would ask the kernel about the interface.
    private static final Patch UP = Patch.before(TYPE + "isUp()Z");
    private static final Patch LOOPBACK = Patch.before(TYPE + "isLoopback()Z");
    private static final Patch POINT_TO_POINT = Patch.before(TYPE + "isPointToPoint()Z");
    private static final Patch MULTICAST = Patch.before(TYPE + "supportsMulticast()Z");
    private static final Patch MTU = Patch.before(TYPE + "getMTU()I");
    private static final Patch HARDWARE_ADDRESS = Patch.before(TYPE + "getHardwareAddress()[B");

    private @Nullable InterfaceFactory factory;

    static boolean isOverlay(NetworkInterface candidate) {
        return candidate.getIndex() == INDEX && NAME.equals(candidate.getName());
    }

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        factory = new InterfaceFactory(javaBase);
        return List.of(
                ENUMERATION,
                STREAM,
                BY_NAME,
                BY_INDEX,
                BY_ADDRESS,
                UP,
                LOOPBACK,
                POINT_TO_POINT,
                MULTICAST,
                MTU,
                HARDWARE_ADDRESS);
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {
        boolean hasMulticast = overlay.sockets().udpSockets().hasMulticast();
        boolean hidesHost = hasMulticast || overlay.hostPolicy().isPrivate();
        // Like the JDK's interfaces, each instance is a snapshot, because the endpoint's addresses can change.
        Supplier<NetworkInterface> added =
                () -> requireNonNull(factory).create(NAME, INDEX, visibleAddresses(overlay), hasMulticast);
        return Map.ofEntries(
                Map.entry(
                        ENUMERATION,
                        values -> Caller.isAgent()
                                ? null
                                : Collections.enumeration(listing(
                                                added.get(),
                                                Collections.list((Enumeration<?>) values[0]).stream(),
                                                hidesHost)
                                        .toList())),
                Map.entry(
                        STREAM,
                        values -> Caller.isAgent() ? null : listing(added.get(), (Stream<?>) values[0], hidesHost)),
                Map.entry(BY_NAME, finding(added, List.of(NAME))),
                Map.entry(BY_INDEX, finding(added, List.of(INDEX))),
                // MulticastSocket.setInterface needs this in the agent's own sockets, and no underlay has these
                // addresses.
                Map.entry(
                        BY_ADDRESS,
                        values -> visibleAddresses(overlay).stream()
                                        .anyMatch(own -> own.address().equals(values[0]))
                                ? added.get()
                                : null),
                Map.entry(UP, answering(true)),
                Map.entry(LOOPBACK, answering(false)),
                Map.entry(POINT_TO_POINT, answering(false)),
                Map.entry(MULTICAST, answering(hasMulticast)),
                Map.entry(MTU, answering(overlay.mtu())),
                Map.entry(
                        HARDWARE_ADDRESS,
                        values -> isOverlay((NetworkInterface) values[0])
                                ? macOf(overlay.addresses().getFirst().address())
                                : null));
    }

    private static List<Overlay.Address> visibleAddresses(Overlay overlay) {
        List<Overlay.Address> addresses = new ArrayList<>(overlay.addresses());
        if (OverlayNames.isIpv4Only()) {
            addresses.removeIf(own -> own.address().getAddress().length != Integer.BYTES);
        }
        return addresses;
    }

    private static Hook finding(Supplier<NetworkInterface> added, List<?> keys) {
        return values -> values[0] != null && keys.contains(values[0]) && !Caller.isAgent() ? added.get() : null;
    }

    private static Hook answering(Object answer) {
        return values -> isOverlay((NetworkInterface) values[0]) ? answer : null;
    }

    private static Stream<NetworkInterface> listing(NetworkInterface added, Stream<?> host, boolean hidesHost) {
        return Stream.concat(
                Stream.of(added),
                host.map(NetworkInterface.class::cast)
                        .filter(device ->
                                !hidesHost || device.inetAddresses().anyMatch(InetAddress::isLoopbackAddress)));
    }

    /**
     * Returns a locally administered MAC address that ends with the last four bytes of the IP address. ID generators
     * expect the interface of the local host to have one, and to differ between the members of a cluster.
     */
    private static byte[] macOf(InetAddress address) {
        byte[] ip = address.getAddress();
        byte[] mac = {0x02, 0x42, 0, 0, 0, 0};
        System.arraycopy(ip, ip.length - Integer.BYTES, mac, 2, Integer.BYTES);
        return mac;
    }
}
