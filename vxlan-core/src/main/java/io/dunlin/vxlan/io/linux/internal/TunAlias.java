package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.TunBuilder;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The alias of a persistent device, which tells a later process whether it can resume the device. Its form is {@code
 * dunlin:IDENTITY [via=GATEWAY...] [OWNER ADDRESS...]}, in which the identity and the owner are digests. A privileged workload can
 * change the alias of its own device, so the addresses are only a hint.
 *
 * @param owner the digest of the {@linkplain TunBuilder#persistent owner}, or an empty string
 * @param gateways the gateway of each IP version's default route through the device, or the unspecified address for a
 *     route without one. The kernel may flush those routes while no process watches the device
 */
public record TunAlias(String identity, String owner, List<IpAddress> addresses, List<IpAddress> gateways) {
    /** The alias of a device that is not persistent. It lets every node on the host tell the device from a VPN's. */
    public static final String TRANSIENT = "dunlin";

    private static final String MARK = "dunlin:";

    private static final String VIA = "via=";

    /** The kernel's limit (IFALIASZ), without the terminating NUL. Addresses that do not fit are omitted. */
    private static final int MAX_LENGTH = 254;

    /** Returns the alias without an owner. It depends on the kind, so a process replaces a kind that it does not know. */
    public static TunAlias of(String identity, TunKind kind) {
        return new TunAlias(
                digest(identity + " " + kind.isMultiQueue() + (kind.isTap() ? " tap" : "")), "", List.of(), List.of());
    }

    /** Returns the parsed alias, or empty if it is not one of Dunlin's. */
    static Optional<TunAlias> parse(String text) {
        if (!text.startsWith(MARK)) {
            return Optional.empty();
        }
        var words = new ArrayList<>(List.of(text.substring(MARK.length()).split(" ", -1)));
        String identity = words.removeFirst();
        var gateways = new ArrayList<IpAddress>();
        try {
            while (!words.isEmpty() && words.getFirst().startsWith(VIA)) {
                gateways.add(IpAddress.parse(words.removeFirst().substring(VIA.length())));
            }
            String owner = words.isEmpty() ? "" : words.removeFirst();
            List<IpAddress> addresses = words.stream().map(IpAddress::parse).toList();
            return Optional.of(new TunAlias(identity, owner, addresses, List.copyOf(gateways)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns the gateways in an interface's alias, or none if the alias is not that of a persistent device. */
    public static List<IpAddress> gatewaysOf(Link link) {
        return parse(link.alias()).map(TunAlias::gateways).orElse(List.of());
    }

    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    public TunAlias ownedBy(String name, List<IpAddress> assigned) {
        return new TunAlias(identity, digest(name), assigned, gateways);
    }

    public TunAlias withGateways(List<IpAddress> current) {
        return new TunAlias(identity, owner, addresses, current);
    }

    boolean isOwnedBy(String name) {
        return owner.equals(digest(name));
    }

    @Override
    public String toString() {
        var text = new StringBuilder(MARK).append(identity);
        gateways.forEach(gateway -> text.append(' ').append(VIA).append(gateway));
        if (!owner.isEmpty()) {
            text.append(' ').append(owner);
            addresses.forEach(address -> text.append(' ').append(address));
        }
        return text.length() <= MAX_LENGTH ? text.toString() : text.substring(0, text.lastIndexOf(" ", MAX_LENGTH));
    }
}
