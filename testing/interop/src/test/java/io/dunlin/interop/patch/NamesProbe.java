package io.dunlin.interop.patch;

import static io.dunlin.interop.patch.Report.show;
import static java.net.InetAddress.ofLiteral;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/** Observes names and interfaces. The argument is the overlay address of a peer that is called {@code db}. */
@SuppressWarnings("AddressSelection") // The probe calls what programs call.
public final class NamesProbe {
    private NamesProbe() {}

    public static void main(String[] arguments) throws Exception {
        Security.setProperty("networkaddress.cache.ttl", "0");
        for (Class<?> type : List.of(InetAddress.class, NetworkInterface.class, SelectorProvider.class)) {
            OtherAgent.reload(type);
        }
        InetAddress own = InetAddress.getLocalHost();
        show("own address", own::getHostAddress);
        names(own, InetAddress.getByName(arguments[0]));
        interfaces(own);
        show("provider", () -> SelectorProvider.provider().getClass().getSimpleName());
        Module application = NamesProbe.class.getModule();
        show(
                "internals open",
                () -> Object.class.getModule().getPackages().stream()
                        .anyMatch(name -> Object.class.getModule().isOpen(name, application)));
        show("internals exported", () -> Object.class.getModule().isExported("sun.nio.ch", application));
    }

    private static void names(InetAddress own, InetAddress peer) throws Exception {
        show("local host", () -> own.getHostName() + " " + own.getCanonicalHostName());
        show("own name", () -> InetAddress.getByName("web").equals(own));
        show("forward", () -> List.of(InetAddress.getAllByName("DB")));
        show("reverse", () -> peer.getHostName() + " " + peer.getCanonicalHostName());
        show("localhost", () -> InetAddress.getByName("localhost").isLoopbackAddress());
        show("unknown", () -> InetAddress.getByName("nowhere"));

        byte[] bytes = peer.getAddress();
        bytes[3] = (byte) 200;
        InetAddress unused = InetAddress.getByAddress(bytes);
        Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
        show("host name", () -> InetAddress.getByName("printer"));
        Files.writeString(hosts, "127.0.0.8 printer\n" + unused.getHostAddress() + " impostor\n");
        show("host name, uncached", () -> InetAddress.getByName("printer"));
        show("host reverse", () -> ofLiteral("127.0.0.8").getHostName());
        show("unused address has no name", () -> unused.getHostName().equals(unused.getHostAddress()));

        show(
                "reachable",
                () -> own.isReachable(60_000) + " " + peer.isReachable(60_000) + " " + unused.isReachable(100));
        NetworkInterface loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());
        show("reachable from loopback", () -> peer.isReachable(loopback, 0, 60_000));
    }

    private static void interfaces(InetAddress own) throws Exception {
        List<NetworkInterface> all = Collections.list(NetworkInterface.getNetworkInterfaces());
        NetworkInterface first = all.get(0);
        show("first interface", () -> first);
        show("stream", () -> NetworkInterface.networkInterfaces().toList().equals(all));
        show(
                "found",
                () -> first.equals(NetworkInterface.getByName("dunlin0")) + " "
                        + first.equals(NetworkInterface.getByIndex(first.getIndex())) + " "
                        + first.equals(NetworkInterface.getByInetAddress(own)));
        show("addresses", () -> first.inetAddresses().toList().equals(List.of(own)));
        show("prefix length", () -> first.getInterfaceAddresses().get(0).getNetworkPrefixLength());
        show(
                "flags",
                () -> List.of(
                        first.isUp(),
                        first.isLoopback(),
                        first.isPointToPoint(),
                        first.supportsMulticast(),
                        first.isVirtual()));
        show("relatives", () -> first.getParent() + " " + first.subInterfaces().count());
        show("mtu", first::getMTU);
        show("mac", () -> HexFormat.of().formatHex(first.getHardwareAddress()));
        show(
                "host loopback",
                () -> NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress())
                        .isLoopback());
    }
}
