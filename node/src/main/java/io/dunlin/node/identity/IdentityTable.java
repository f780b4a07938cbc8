package io.dunlin.node.identity;

import io.dunlin.node.Caller;
import io.dunlin.vxlan.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetAddress;
import java.nio.ByteOrder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot that maps (VNI, overlay address) to the {@link Identity} of the endpoint that the address is
 * routed to. Lookups take no lock, do not allocate, and take about the same time for any number of endpoints.
 */
public final class IdentityTable {
    public static final IdentityTable EMPTY = new IdentityTable(AddressMap.empty());

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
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

    /** Returns the workload behind an address, or empty if there is none. */
    public Optional<Caller> caller(int vni, InetAddress address) {
        byte[] bytes = address.getAddress();
        Identity identity = bytes.length == Integer.BYTES
                ? get(vni, 0, IpAddress.IPV4_PREFIX | Integer.toUnsignedLong((int) INT.get(bytes, 0)))
                : get(vni, (long) LONG.get(bytes, 0), (long) LONG.get(bytes, Long.BYTES));
        return identity == null ? Optional.empty() : identity.caller();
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
