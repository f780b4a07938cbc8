package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.InterfaceAddress;
import io.dunlin.swarm.assembly.MemberFile;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The address settings that a host used to join its swarm. They are stored as {@value #FILE} in the swarm state
 * directory.
 *
 * @param version the file format version
 * @param advertise the address advertised to other nodes
 * @param device the interface that had the advertised address, or null if the address is not local, for example behind
 *     NAT
 * @param listen the address to listen on while the node is a manager
 * @param dataPath the local underlay address or interface, or null to use the advertised address. It is null only if
 *     the user has chosen neither of the two
 * @param dataPathPort the data path's UDP port, or 0 to use the swarm's port
 */
public record SwarmAddresses(
        int version,
        String advertise,
        @Nullable String device,
        String listen,
        @Nullable String dataPath,
        int dataPathPort) {
    static final String FILE = "place.json";
    public static final int PORT = 2377;

    /** An empty file that confirms a null {@code dataPath}. Version 0.3.0 also stored null for a chosen address. */
    private static final String AUTOMATIC_FILE = "place.automatic";

    private static final int VERSION = 1;
    private static final int MAX_PORT = 65_535;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * Validates the user's options and fills in the defaults. {@code advertise} is an address or an interface, and
     * defaults to the listen address or the host's only address. On a dual-stack interface, that is the IPv4 address.
     *
     * @throws BadInput if an option is invalid or ambiguous
     */
    public static SwarmAddresses choose(
            @Nullable String advertise, @Nullable String listen, @Nullable String dataPath, @Nullable Integer port) {
        return choose(advertise, listen, dataPath, port, true, Optional.empty());
    }

    /**
     * Chooses the addresses of a joining node.
     *
     * @param routed the source address of the route to the swarm, which is the default on a host with several addresses
     */
    public static SwarmAddresses choose(
            @Nullable String advertise,
            @Nullable String listen,
            @Nullable String dataPath,
            @Nullable Integer port,
            boolean prefersIpv4,
            Optional<IpAddress> routed) {
        HostPort listening = listen == null ? new HostPort("0.0.0.0", PORT) : parse("--listen-addr", listen);
        String address = advertise == null ? defaultAddress(listening.host(), prefersIpv4, routed) : address(advertise);
        String device = deviceOf(address).orElse(null);
        if (device == null && dataPath == null) {
            throw new BadInput("no interface of this host has the address " + address
                    + " to advertise: also specify a local address with --data-path-addr, or advertise another one ("
                    + LocalAddress.format(LocalAddress.all()) + ")");
        }
        if (dataPath != null) {
            var _ = address(dataPath);
        }
        String chosen = dataPath == null && advertise != null ? address : dataPath;
        return new SwarmAddresses(VERSION, address, device, listening.toString(), chosen, port == null ? 0 : port);
    }

    private static HostPort parse(String option, String text) {
        try {
            if (InterfaceAddress.isName(text)) {
                return new HostPort(address(text), PORT);
            }
            HostPort given = TypedAddress.parse(text, PORT);
            boolean isInterface = InterfaceAddress.isName(given.host())
                    && InterfaceAddress.find(given.host()).isPresent();
            return isInterface ? new HostPort(address(given.host()), given.port()) : given;
        } catch (IllegalArgumentException e) {
            throw new BadInput(option + " " + e.getMessage(), e);
        }
    }

    private static String address(String text) {
        if (InterfaceAddress.isName(text)) {
            return InterfaceAddress.find(text)
                    .map(IpAddress::toString)
                    .orElseThrow(() -> new BadInput(
                            "interface " + text + " has no address on this host: the available addresses are "
                                    + LocalAddress.format(LocalAddress.all())));
        }
        try {
            return IpAddress.parse(text).toString();
        } catch (IllegalArgumentException e) {
            throw new BadInput(e.getMessage() + ": expected an IP address or an interface name", e);
        }
    }

    private static String defaultAddress(String listening, boolean prefersIpv4, Optional<IpAddress> routed) {
        return isWildcard(listening)
                ? LocalAddress.toAdvertise(LocalAddress.all(), prefersIpv4, routed)
                        .toString()
                : listening;
    }

    private static boolean isWildcard(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    private static Optional<String> deviceOf(String address) {
        InetAddress parsed = IpAddress.parse(address).toInetAddress();
        try {
            if (parsed.isLoopbackAddress()) { // all of 127.0.0.0/8 is local, but the interface lists only 127.0.0.1
                return Optional.of("lo");
            }
            return Optional.ofNullable(NetworkInterface.getByInetAddress(parsed))
                    .map(NetworkInterface::getName);
        } catch (SocketException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the address to advertise. If the stored address is no longer assigned to this host, returns the current
     * address of its interface.
     */
    String currentAdvertiseAddress() {
        if (device == null || deviceOf(advertise).isPresent()) {
            return advertise; // the stored address is a NAT address, or is still assigned to this host
        }
        return InterfaceAddress.find(device).map(IpAddress::toString).orElse(advertise);
    }

    /**
     * Returns the manager's listen address. If the stored listen and advertise addresses have the same IP address, the
     * listen address follows any later change to the advertise address.
     */
    HostPort currentListenAddress() {
        HostPort given = HostPort.parse(listen, PORT);
        return given.host().equals(advertise) ? new HostPort(currentAdvertiseAddress(), given.port()) : given;
    }

    /**
     * Returns the data path's address or interface name. The interface name is preferred, so that the node can track
     * address changes, and the interface that has the advertised address now is preferred to the stored one.
     */
    String dataPathSetting() {
        if (dataPath != null && !dataPath.equals(advertise)) {
            return dataPath;
        }
        return device == null || device.equals("lo")
                ? advertise
                : deviceOf(advertise).orElse(device);
    }

    /** Returns false if the listen address is an IP address that this host cannot bind at present. */
    boolean canListen() {
        InetAddress literal = currentListenAddress().address().getAddress();
        return literal == null || InterfaceAddress.isUsable(IpAddress.of(literal));
    }

    /** Returns whether the user has left the choice of the interface to the node. */
    boolean isAutomatic() {
        return dataPath == null && isWildcard(HostPort.parse(listen, PORT).host());
    }

    /** Returns whether the advertised address was this host's own, and neither it nor a successor is left. */
    boolean isOffline() {
        return device != null && deviceOf(currentAdvertiseAddress()).isEmpty();
    }

    /** Returns what the host lacks before a node can start with these settings, or empty if it lacks nothing. */
    Optional<String> missing() {
        if (isOffline()) {
            return Optional.of("an address on interface " + device);
        }
        String setting = dataPathSetting();
        if (InterfaceAddress.isName(setting)) {
            return InterfaceAddress.find(setting).isPresent()
                    ? Optional.empty()
                    : Optional.of("an address on interface " + setting);
        }
        return deviceOf(setting).isPresent() ? Optional.empty() : Optional.of("the address " + setting);
    }

    static SwarmAddresses read(Path directory) throws IOException {
        try {
            byte[] stored = new MemberFile(directory, FILE)
                    .read()
                    .orElseThrow(() -> new IllegalArgumentException("it is missing"));
            SwarmAddresses place = JSON.readValue(new String(stored, StandardCharsets.UTF_8), SwarmAddresses.class);
            if (place == null) {
                throw new IllegalArgumentException("it is empty");
            }
            place.check();
            boolean isConfirmed = place.dataPath != null
                    || new MemberFile(directory, AUTOMATIC_FILE).read().isPresent();
            return isConfirmed
                    ? place
                    : new SwarmAddresses(
                            VERSION, place.advertise, place.device, place.listen, place.advertise, place.dataPathPort);
        } catch (JacksonException e) {
            throw corrupt(directory, e.getOriginalMessage(), e);
        } catch (IllegalArgumentException e) {
            throw corrupt(directory, String.valueOf(e.getMessage()), e);
        }
    }

    private static IOException corrupt(Path directory, String why, Exception cause) {
        return new IOException(
                directory.resolve(FILE) + " is corrupt (" + why
                        + "): the file stores this host's swarm addresses. Restore it, or recreate it"
                        + " with this host's address and interface: {\"version\":1,\"advertise\":\"192.168.99.101\","
                        + "\"device\":\"eth0\",\"listen\":\"0.0.0.0:2377\"}",
                cause);
    }

    /** Validates values read from the file, which a user may have edited. */
    private void check() {
        if (version != VERSION) {
            throw new IllegalArgumentException("unsupported version " + version + ": expected " + VERSION);
        }
        if (advertise == null || listen == null) {
            throw new IllegalArgumentException("\"advertise\" and \"listen\" are required");
        }
        var _ = IpAddress.parse(advertise);
        var _ = HostPort.parse(listen, PORT);
        if (dataPath != null && !InterfaceAddress.isName(dataPath)) {
            var _ = IpAddress.parse(dataPath);
        }
        if (dataPathPort < 0 || dataPathPort > MAX_PORT) {
            throw new IllegalArgumentException("\"dataPathPort\" " + dataPathPort + ": expected 0 to " + MAX_PORT);
        }
    }

    void write(Path directory) throws IOException {
        new MemberFile(directory, FILE).write(JSON.writeValueAsBytes(this));
        if (dataPath == null) {
            new MemberFile(directory, AUTOMATIC_FILE).write(new byte[0]);
        }
    }

    static void remove(Path directory) throws IOException {
        new MemberFile(directory, AUTOMATIC_FILE).delete();
        new MemberFile(directory, FILE).delete();
    }
}
