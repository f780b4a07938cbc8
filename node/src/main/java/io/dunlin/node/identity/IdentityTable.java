package io.dunlin.node.identity;

import io.dunlin.node.Caller;
import io.dunlin.vxlan.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot that maps (VNI, overlay address) to the {@link Identity} of the endpoint that the address is
 * routed to. {@link #get} takes no lock, does not allocate, and takes about the same time for any number of endpoints.
 */
public final class IdentityTable {
    public static final IdentityTable EMPTY = new IdentityTable(AddressMap.empty());

    private final AddressMap<Identity> identities;

    IdentityTable(AddressMap<Identity> identities) {
        this.identities = identities;
    }

    /**
     * Returns the identity behind an address, or null if no endpoint has the address. The address is given as
     * {@link IpAddress#high} and {@link IpAddress#low}.
     */
    public @Nullable Identity get(int vni, long high, long low) {
        return identities.get(vni, high, low);
    }

    /** Returns the workload behind an address, or empty if there is none. For IPv6, the JDK copies the address. */
    public Optional<Caller> caller(int vni, InetAddress address) {
        Identity identity;
        if (address instanceof Inet4Address ipv4) {
            identity = get(vni, 0, IpAddress.IPV4_PREFIX | word(ipv4.getAddress(), 0));
        } else {
            byte[] bytes = address.getAddress();
            identity = get(vni, word(bytes, 0) << 32 | word(bytes, 4), word(bytes, 8) << 32 | word(bytes, 12));
        }
        return identity == null ? Optional.empty() : identity.caller();
    }

    /**
     * Reads 32 unsigned bits. Unlike a {@code VarHandle} or a buffer, plain loads at constant indexes let the JIT compiler
     * eliminate the array that {@link Inet4Address#getAddress} returns.
     */
    private static long word(byte[] bytes, int at) {
        return (bytes[at] & 0xffL) << 24
                | (bytes[at + 1] & 0xffL) << 16
                | (bytes[at + 2] & 0xffL) << 8
                | (bytes[at + 3] & 0xffL);
    }

    /** Returns a copy of this table in which the address has the given identity. */
    public IdentityTable with(Vni vni, IpAddress address, Identity identity) {
        AddressMap.Edit<Identity> edit = edit();
        edit.put(vni.value(), address.high(), address.low(), identity);
        return new IdentityTable(edit.commit());
    }

    AddressMap.Edit<Identity> edit() {
        return identities.edit();
    }
}
