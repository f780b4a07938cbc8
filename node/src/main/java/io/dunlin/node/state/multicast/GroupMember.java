package io.dunlin.node.state.multicast;

import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A local endpoint of a multicast network, as a sender and a receiver. Its public methods are thread-safe. */
public final class GroupMember {
    public static final int MAX_GROUPS = 256;

    /**
     * The number of copies per second that a node makes of one endpoint's packets. A worker sends several times as many
     * small packets, so one endpoint cannot occupy it.
     */
    public static final int COPIES_PER_SECOND = 200_000;

    public static final int COPY_BURST = COPIES_PER_SECOND / 10;

    /** The number of group records per second that are accepted from an endpoint. This bounds the gossip it can cause. */
    public static final int RECORDS_PER_SECOND = 128;

    /** Enough to join and leave the maximum number of groups, given that hosts send each report twice. */
    public static final int RECORD_BURST = 4 * MAX_GROUPS;

    private final Vni vni;
    private final String subject;
    private volatile List<IpAddress> addresses;
    private final Route.Local route;
    private final RateLimit copies = newCopyLimit();
    private final RateLimit records = new RateLimit(RECORDS_PER_SECOND, RECORD_BURST);
    private final Memberships memberships = new Memberships();

    /** Creates an endpoint that is not yet a member of any group. */
    public GroupMember(Vni vni, String name, List<IpAddress> addresses, PacketDevice device) {
        this.vni = vni;
        this.subject = "endpoint \"" + name + "\" (VNI " + vni + ")";
        this.addresses = List.copyOf(addresses);
        this.route = new Route.Local(
                device, MacAddress.ofEndpoint(addresses.getFirst().low()));
    }

    /** Returns a new limit on the copies of one sender's packets. */
    public static RateLimit newCopyLimit() {
        return new RateLimit(COPIES_PER_SECOND, COPY_BURST);
    }

    public Vni vni() {
        return vni;
    }

    public Route.Local route() {
        return route;
    }

    /** Returns the endpoint's first address of an IP version, or null if it has none. */
    public @Nullable IpAddress address(boolean isIpv4) {
        List<IpAddress> all = addresses;
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).isIpv4() == isIpv4) {
                return all.get(i);
            }
        }
        return null;
    }

    public void setAddresses(List<IpAddress> changed) {
        addresses = List.copyOf(changed);
    }

    /** Returns whether the address is one of the endpoint's. */
    public boolean hasAddress(long high, long low) {
        List<IpAddress> all = addresses;
        for (int i = 0; i < all.size(); i++) {
            IpAddress address = all.get(i);
            if (address.low() == low && address.high() == high) {
                return true;
            }
        }
        return false;
    }

    /** Returns the limit on the copies of the packets that the endpoint sends. */
    public RateLimit copies() {
        return copies;
    }

    /** Returns the limit on the records of the endpoint's membership reports. */
    public RateLimit records() {
        return records;
    }

    /** Returns the endpoint's groups, which the {@link GroupDirectory}'s monitor guards. */
    Memberships memberships() {
        return memberships;
    }

    @Override
    public String toString() {
        return subject;
    }
}
