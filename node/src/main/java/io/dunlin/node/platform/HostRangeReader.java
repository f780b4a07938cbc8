package io.dunlin.node.platform;

import io.dunlin.lb.dns.upstream.internal.ResolvConf;
import io.dunlin.node.platform.HostRanges.Range;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the {@link HostRanges} of the calling thread's network namespace. It omits loopback addresses, and whatever is
 * reached through a device of any Dunlin node, which belongs to an overlay.
 */
public final class HostRangeReader {
    /** The start of the alias of each of Dunlin's devices. */
    private static final String MARK = "dunlin";

    /** The build sets this property, so that tests do not depend on the machine's addresses. Their namespaces still count. */
    private static final String IGNORE_PROPERTY = "dunlin.ignoreHostRanges";

    private static final Path THREAD_NAMESPACE = Path.of("/proc/thread-self/ns/net");
    private static final Path PROCESS_NAMESPACE = Path.of("/proc/self/ns/net");

    /** The device of a blackhole route in /proc. */
    private static final String NO_DEVICE = "*";

    /** A router may have a million routes. These are some 8,000. */
    private static final int MAX_ROUTE_BYTES = 1 << 20;

    /** With systemd-resolved, the first file names only a local stub, and the second the real servers. */
    private static final List<Path> RESOLV_CONFS =
            List.of(Path.of("/etc/resolv.conf"), Path.of("/run/systemd/resolve/resolv.conf"));

    private final List<Range> addresses = new ArrayList<>();
    private final List<Range> routes = new ArrayList<>();
    private final List<Range> nameServers = new ArrayList<>();
    private final Map<String, Boolean> ownDevices = new HashMap<>();
    private final Aliases aliases;
    private final List<Cidr> ownSubnets = new ArrayList<>();

    interface Aliases {
        /** Returns the alias of an interface, which may be an empty string, or empty if there is no such interface. */
        Optional<String> of(String device) throws IOException;
    }

    private HostRangeReader(Aliases aliases) {
        this.aliases = aliases;
    }

    /** Reads the ranges with the JDK alone. */
    public static HostRanges read() throws IOException {
        return read(HostRangeReader::aliasInSysfs);
    }

    static HostRanges read(Aliases aliases) throws IOException {
        boolean isIgnored =
                Boolean.getBoolean(IGNORE_PROPERTY) && currentNamespace().equals(namespaceOf(PROCESS_NAMESPACE));
        return isIgnored ? HostRanges.NONE : read(aliases, RESOLV_CONFS);
    }

    static HostRanges read(Aliases aliases, List<Path> resolvConfs) throws IOException {
        var reader = new HostRangeReader(aliases);
        for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            reader.addInterface(device);
        }
        for (KernelRoute route : KernelRoute.read(MAX_ROUTE_BYTES)) {
            reader.addRoute(route.destination(), route.device());
        }
        for (Path file : resolvConfs) {
            if (Files.isRegularFile(file) && Files.isReadable(file)) {
                ResolvConf.parse(Files.readString(file, StandardCharsets.ISO_8859_1), _ -> {})
                        .nameservers()
                        .forEach(reader::addNameServer);
            }
        }
        return new HostRanges(reader.addresses, reader.routes, reader.nameServers);
    }

    private void addInterface(NetworkInterface device) throws IOException {
        String name = device.getName();
        for (InterfaceAddress each : device.getInterfaceAddresses()) {
            IpAddress address = IpAddress.of(each.getAddress());
            // The JDK lists the IPv6 addresses of the main thread's namespace. Linux also has a route for each.
            if (isLocalOnly(address) || (!address.isIpv4() && Files.exists(THREAD_NAMESPACE))) {
                continue;
            }
            int prefix = each.getNetworkPrefixLength();
            addRoute(subnet(address, prefix > 0 && prefix <= address.bits() ? prefix : address.bits()), name);
            if (!isOwn(name)) {
                addresses.add(Range.of(address, "the host's address " + address + " on " + name));
            }
        }
    }

    private void addRoute(Cidr destination, String device) throws IOException {
        if (isLocalOnly(destination.base()) || destination.prefix() <= HostRanges.AGGREGATE_PREFIX) {
            return;
        }
        if (isOwn(device)) {
            ownSubnets.add(destination);
        } else {
            routes.add(new Range(destination, "the host's route to " + destination + " on " + device));
        }
    }

    /** A device that has been deleted since it was listed does not count either. */
    private boolean isOwn(String device) throws IOException {
        Boolean isOwn = ownDevices.get(device);
        if (isOwn == null) {
            isOwn = !device.equals(NO_DEVICE)
                    && aliases.of(device).map(alias -> alias.startsWith(MARK)).orElse(true);
            ownDevices.put(device, isOwn);
        }
        return isOwn;
    }

    /** A host that is itself a workload uses the name server of its network. */
    private void addNameServer(IpAddress server) {
        if (!isLocalOnly(server) && ownSubnets.stream().noneMatch(subnet -> subnet.contains(server))) {
            nameServers.add(Range.of(server, "the host's name server " + server));
        }
    }

    private static boolean isLocalOnly(IpAddress address) {
        InetAddress inet = address.toInetAddress();
        return inet.isLoopbackAddress() || (!address.isIpv4() && inet.isLinkLocalAddress());
    }

    private static Optional<String> aliasInSysfs(String device) throws IOException {
        if (!Files.exists(THREAD_NAMESPACE)) {
            return Optional.of(""); // Only Linux has Dunlin's devices.
        }
        Path file = Path.of("/sys/class/net", device, "ifalias");
        try {
            return Optional.of(Files.isReadable(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /** Returns an identifier of the calling thread's network namespace, which is empty on other systems than Linux. */
    static String currentNamespace() throws IOException {
        return namespaceOf(THREAD_NAMESPACE);
    }

    private static String namespaceOf(Path link) throws IOException {
        return Files.exists(link) ? Files.readSymbolicLink(link).toString() : "";
    }

    private static Cidr subnet(IpAddress address, int prefix) {
        int hostBits = address.bits() - prefix;
        long high = hostBits <= Long.SIZE ? address.high() : address.high() & -1L << hostBits - Long.SIZE;
        long low = hostBits >= Long.SIZE ? 0 : address.low() & -1L << hostBits;
        return new Cidr(new IpAddress(high, low), prefix);
    }
}
