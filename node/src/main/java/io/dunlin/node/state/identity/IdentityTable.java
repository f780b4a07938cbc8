package io.dunlin.node.state.identity;

import io.dunlin.node.Caller;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot that maps (VNI, overlay address) to the {@link Identity} of the endpoint that the address is
 * routed to. {@link #get} takes no lock, does not allocate, and takes about the same time for any number of endpoints.
 */
public final class IdentityTable {
    public static final IdentityTable EMPTY = new IdentityTable(AddressMap.empty());

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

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
            identity = get(vni, 0, IpAddress.IPV4_PREFIX | bitsOf(ipv4));
        } else {
            byte[] bytes = address.getAddress();
            identity = get(vni, (long) LONG.get(bytes, 0), (long) LONG.get(bytes, Long.BYTES));
        }
        return identity == null ? Optional.empty() : identity.caller();
    }

    /**
     * Returns the address as an unsigned number. Unlike a {@code VarHandle} or a buffer, plain loads at constant indexes let the JIT compiler
     * eliminate the array that {@link Inet4Address#getAddress} returns.
     */
    private static long bitsOf(Inet4Address address) {
        byte[] bytes = address.getAddress();
        return (bytes[0] & 0xffL) << 24 | (bytes[1] & 0xffL) << 16 | (bytes[2] & 0xffL) << 8 | (bytes[3] & 0xffL);
    }

    /** Returns a copy of this table in which the address has the given identity. */
    public IdentityTable with(Vni vni, IpAddress address, Identity identity) {
        AddressMap.Edit<Identity> edit = edit();
        edit.put(vni.value(), address.high(), address.low(), identity);
        return new IdentityTable(edit.commit());
    }

    Map<IpAddress, Identity> copyOf(Vni vni) {
        var copy = new HashMap<IpAddress, Identity>();
        identities.forEachIn(vni.value(), copy::put);
        return copy;
    }

    AddressMap.Edit<Identity> edit() {
        return identities.edit();
    }
}
