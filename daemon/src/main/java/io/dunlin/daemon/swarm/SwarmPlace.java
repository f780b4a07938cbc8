package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.daemon.config.InterfaceAddress;
import io.dunlin.daemon.config.TypedAddress;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.swarm.assembly.MemberFile;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a host is in its swarm, as a person said when it came there. It is kept as {@value #FILE} beside the swarm's files.
 *
 * @param version of this format
 * @param advertise the address that others reach this host at
 * @param device the interface that had it; null: none, as it is another host's that passes everything on here
 * @param listen where it listens if it is a manager
 * @param dataPath the node's own address on the underlay, or an interface; null: the one to advertise
 * @param dataPathPort 0: the swarm's
 */
public record SwarmPlace(
        int version,
        String advertise,
        @Nullable String device,
        String listen,
        @Nullable String dataPath,
        int dataPathPort) {
    static final String FILE = "place.json";
    public static final int PORT = 2377;

    private static final int VERSION = 1;
    private static final int MOST_PORT = 65_535;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * Checks what a person asks for: {@code advertise}, an address or an interface, is the only one that there is unless given.
     *
     * @throws BadInput if it cannot be, and what can
     */
    public static SwarmPlace choose(
            @Nullable String advertise, @Nullable String listen, @Nullable String dataPath, @Nullable Integer port) {
        HostPort listening = listen == null ? new HostPort("0.0.0.0", PORT) : parse("--listen-addr", listen);
        String address = advertise == null ? only(listening.host()) : address(advertise);
        String device = deviceOf(address).orElse(null);
        if (device == null && dataPath == null) {
            throw new BadInput("no interface of this host has the address " + address
                    + " to advertise: give the one that the node's data path is to have as well (--data-path-addr), or another one ("
                    + String.join(", ", addresses()) + ")");
        }
        if (dataPath != null) {
            var _ = address(dataPath);
        }
        return new SwarmPlace(VERSION, address, device, listening.toString(), dataPath, port == null ? 0 : port);
    }

    private static HostPort parse(String option, String text) {
        try {
            return InterfaceAddress.isName(text) ? new HostPort(address(text), PORT) : TypedAddress.parse(text, PORT);
        } catch (IllegalArgumentException e) {
            throw new BadInput(option + " " + e.getMessage(), e);
        }
    }

    private static String address(String text) {
        if (InterfaceAddress.isName(text)) {
            return InterfaceAddress.find(text)
                    .map(IpAddress::toString)
                    .orElseThrow(() -> new BadInput("interface " + text + " has no address on this host: there are "
                            + String.join(", ", addresses())));
        }
        try {
            return IpAddress.parse(text).toString();
        } catch (IllegalArgumentException e) {
            throw new BadInput(e.getMessage() + ": allowed are an address, and the name of an interface", e);
        }
    }

    private static String only(String listening) {
        if (!listening.equals("0.0.0.0") && !listening.equals("::")) {
            return listening;
        }
        List<String> all = addresses();
        if (all.size() != 1) {
            throw new BadInput(
                    all.isEmpty()
                            ? "this host has no address that others could reach: --advertise-addr gives one"
                            : "this host has several addresses, choose the one that others reach with --advertise-addr: "
                                    + String.join(", ", all));
        }
        return all.getFirst().split(" ", 2)[0];
    }

    /** Lists this host's addresses that others may reach, with their interfaces. */
    private static List<String> addresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(each -> each.inetAddresses()
                            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                            .map(address -> IpAddress.of(address) + " (" + each.getName() + ")"))
                    .sorted()
                    .toList();
        } catch (SocketException e) {
            return List.of();
        }
    }

    private static Optional<String> deviceOf(String address) {
        InetAddress parsed = IpAddress.parse(address).toInetAddress();
        try {
            if (parsed.isLoopbackAddress()) { // all of 127.0.0.0/8, and the interface has the first alone
                return Optional.of("lo");
            }
            return Optional.ofNullable(NetworkInterface.getByInetAddress(parsed))
                    .map(NetworkInterface::getName);
        } catch (SocketException e) {
            return Optional.empty();
        }
    }

    /** Where others reach this host now: a host that got another address is reached there. */
    String advertiseNow() {
        if (device == null || deviceOf(advertise).isPresent()) {
            return advertise; // given for another host that passes everything on, or still right
        }
        return InterfaceAddress.find(device).map(IpAddress::toString).orElse(advertise);
    }

    /** Where a manager listens now. One that was bound to the advertised address follows it to the next. */
    HostPort listenNow() {
        HostPort given = HostPort.parse(listen, PORT);
        return given.host().equals(advertise) ? new HostPort(advertiseNow(), given.port()) : given;
    }

    /** What the node's data path sits on: an interface where there is one, so that it is followed to its next address. */
    String dataPathPlace() {
        if (dataPath != null && !dataPath.equals(advertise)) {
            return dataPath;
        }
        return device == null || device.equals("lo") ? advertise : device;
    }

    static SwarmPlace read(Path directory) throws IOException {
        try {
            byte[] kept = new MemberFile(directory, FILE)
                    .read()
                    .orElseThrow(() -> new IllegalArgumentException("it is missing"));
            SwarmPlace place = JSON.readValue(new String(kept, StandardCharsets.UTF_8), SwarmPlace.class);
            if (place == null) {
                throw new IllegalArgumentException("it has nothing");
            }
            place.check();
            return place;
        } catch (JacksonException e) {
            throw damaged(directory, e.getOriginalMessage(), e);
        } catch (IllegalArgumentException e) {
            throw damaged(directory, String.valueOf(e.getMessage()), e);
        }
    }

    private static IOException damaged(Path directory, String why, Exception cause) {
        return new IOException(
                directory.resolve(FILE) + " is damaged (" + why
                        + "): it says where this host is in its swarm. Put it back as it was, or write it again"
                        + " with this host's address and interface: {\"version\":1,\"advertise\":\"192.168.99.101\","
                        + "\"device\":\"eth0\",\"listen\":\"0.0.0.0:2377\"}",
                cause);
    }

    /** Looks at what a file gave, which a person may have changed. */
    private void check() {
        if (version != VERSION) {
            throw new IllegalArgumentException("version " + version + ": this program knows " + VERSION);
        }
        if (advertise == null || listen == null) {
            throw new IllegalArgumentException("\"advertise\" and \"listen\" are needed");
        }
        var _ = IpAddress.parse(advertise);
        var _ = HostPort.parse(listen, PORT);
        if (dataPath != null && !InterfaceAddress.isName(dataPath)) {
            var _ = IpAddress.parse(dataPath);
        }
        if (dataPathPort < 0 || dataPathPort > MOST_PORT) {
            throw new IllegalArgumentException("\"dataPathPort\" " + dataPathPort + ": allowed are 0 to " + MOST_PORT);
        }
    }

    void write(Path directory) throws IOException {
        new MemberFile(directory, FILE).write(JSON.writeValueAsBytes(this));
    }

    static void remove(Path directory) throws IOException {
        new MemberFile(directory, FILE).delete();
    }
}
