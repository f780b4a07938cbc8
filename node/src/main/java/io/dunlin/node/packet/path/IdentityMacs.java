package io.dunlin.node.packet.path;

import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.internal.PacketRoute;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.MacAddress;

/**
 * Binds frames to the endpoints that their two nodes mean, rather than to addresses that can be reused (docs/adr/0039).
 * <ol>
 *   <li>An endpoint is announced with the MAC address {@linkplain MacAddress#ofIdentity of its identity}.
 *   <li>A frame between two such endpoints has both of these MAC addresses.
 *   <li>A node that has missed an announcement still expects the MAC address of the previous holder of an IP address. It
 *       drops the new holder's frames, and the new holder's node drops those that were meant for the previous one.
 * </ol>
 *
 * <p>Static peers know only MAC addresses that are derived from IP addresses, so those always pass.
 * A workload cannot use them to evade the check, because its node writes the Ethernet header. No method allocates.
 */
final class IdentityMacs {
    private IdentityMacs() {}

    /** Returns the source MAC address for a packet from a local endpoint to a peer with the given MAC address. */
    static long source(PacketBatch batch, int index, Route.Local own, long peerMac) {
        return MacAddress.isOfIdentity(peerMac) || !MacAddress.isOfIdentity(own.mac())
                ? own.mac()
                : MacAddress.ofEndpoint(PacketRoute.sourceLow(batch, index));
    }

    /** Returns whether a frame comes from the endpoint that the route to its source address leads to. */
    static boolean isFrom(Route.Remote source, long sourceMac) {
        return sourceMac == source.announcedMac()
                || !MacAddress.isOfIdentity(sourceMac)
                || !MacAddress.isOfIdentity(source.announcedMac());
    }

    /** Returns whether a frame is meant for the local endpoint that has its destination address. */
    static boolean isTo(PacketBatch batch, int index, Route.Local destination, long destinationMac) {
        return destinationMac == destination.mac()
                || MacAddress.isOfIdentity(destination.mac())
                        && destinationMac == MacAddress.ofEndpoint(PacketRoute.destinationLow(batch, index));
    }
}
