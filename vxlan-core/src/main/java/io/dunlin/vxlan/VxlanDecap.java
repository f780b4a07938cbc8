package io.dunlin.vxlan;

import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.EthernetHeader;
import io.dunlin.vxlan.wire.internal.VxlanHeader;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The pipeline stage that strips the VXLAN and Ethernet headers from underlay datagrams. A frame is accepted only if
 * its network is configured on this node and the sending VTEP is a member of that network. On an encrypted network, the
 * frame must also have been {@linkplain PacketBatch#isOpened decrypted}. On other networks it must be plaintext, unless
 * the sender is one of the {@link EncryptingVteps}. A network that is being migrated to encryption accepts both. The parsed fields remain available by packet
 * index until the next batch.
 *
 * <p>Not thread-safe: each worker has its own instance.
 */
public final class VxlanDecap {
    private final ForwardingTable.@Nullable Network[] network;
    private final int[] etherType;
    private final long[] sourceMac;
    private final long[] destinationMac;
    private final EncryptingVteps encrypting;

    /** The VTEPs that exchange encrypted packets in a network that is not, or not yet, encrypted for all. */
    @FunctionalInterface
    public interface EncryptingVteps {
        /** Returns whether the VTEP with these high and low 64 address bits is one of them. Must not allocate. */
        boolean contains(long high, long low);
    }

    /**
     * Creates a decapsulator.
     *
     * @param capacity the maximum number of packets per batch
     */
    public VxlanDecap(int capacity) {
        this(capacity, (_, _) -> false);
    }

    /**
     * Creates a decapsulator that accepts encrypted packets for unencrypted networks from some VTEPs.
     *
     * @param capacity the maximum number of packets per batch
     */
    public VxlanDecap(int capacity, EncryptingVteps encrypting) {
        this.encrypting = Objects.requireNonNull(encrypting, "encrypting");
        network = new ForwardingTable.Network[capacity];
        etherType = new int[capacity];
        sourceMac = new long[capacity];
        destinationMac = new long[capacity];
    }

    /**
     * Strips the VXLAN and Ethernet headers from a packet, or drops the packet if it is invalid. An accepted packet
     * then starts with an ARP message or an IP header.
     */
    public void decap(PacketBatch batch, int index, ForwardingTable table) {
        DropReason validate = validate(batch, index, table);
        if (validate != null) {
            batch.drop(index, validate);
        }
    }

    private @Nullable DropReason validate(PacketBatch batch, int i, ForwardingTable table) {
        Memory memory = batch.memory();
        int at = batch.start(i);
        if (!VxlanHeader.checkLength(batch.length(i))) {
            return DropReason.VXLAN_TRUNCATED;
        }
        // Other flags and reserved fields are ignored on receipt (RFC 7348 section 5), except for the most significant
        // flag bit. ESP and VXLAN share one UDP port, and this bit distinguishes them: it is set in every ESP SPI.
        int flags = VxlanHeader.flags(memory, at);
        if ((flags & VxlanHeader.FLAG_VNI) == 0 || (flags & 0x80) != 0) {
            return DropReason.VXLAN_FLAGS;
        }
        int vni = VxlanHeader.vni(memory, at);
        network[i] = table.network(vni);
        if (network[i] == null) {
            return DropReason.UNKNOWN_VNI;
        }
        if (network[i].isEncrypted() != batch.isOpened(i)) {
            if (!batch.isOpened(i)) {
                return DropReason.NOT_ENCRYPTED;
            }
            if (!encrypting.contains(batch.peerHigh(i), batch.peerLow(i))) {
                return DropReason.NETWORK_NOT_ENCRYPTED;
            }
        }
        if (!table.isVtep(vni, batch.peerHigh(i), batch.peerLow(i))) {
            return DropReason.UNKNOWN_VTEP;
        }
        int ethernet = batch.strip(i, VxlanHeader.LENGTH);
        if (!EthernetHeader.checkLength(batch.length(i))) {
            return DropReason.ETHERNET_TRUNCATED;
        }
        int type = EthernetHeader.type(memory, ethernet);
        etherType[i] = type;
        sourceMac[i] = EthernetHeader.source(memory, ethernet);
        destinationMac[i] = EthernetHeader.destination(memory, ethernet);
        if (EthernetHeader.isVlan(type)) {
            return DropReason.VLAN_TAGGED;
        }
        if (type != EthernetHeader.TYPE_IPV4 && type != EthernetHeader.TYPE_IPV6 && type != EthernetHeader.TYPE_ARP) {
            return DropReason.ETHERTYPE;
        }
        if (MacAddress.isGroup(sourceMac[i])) {
            return DropReason.WRONG_MAC;
        }
        int payload = batch.strip(i, EthernetHeader.LENGTH);
        if (type != EthernetHeader.TYPE_ARP && batch.length(i) > 0) {
            int version = IpHeader.version(memory, payload);
            if (version != (type == EthernetHeader.TYPE_IPV4 ? 4 : 6)) {
                return DropReason.IP_VERSION;
            }
        }
        return null;
    }

    /** Returns the network on which an accepted packet arrived. */
    public ForwardingTable.Network network(int index) {
        ForwardingTable.Network found = network[index];
        if (found == null) {
            throw new IllegalStateException("packet " + index + " has no network: it was dropped");
        }
        return found;
    }

    /** Returns whether an accepted packet's EtherType was ARP. */
    public boolean isArp(int index) {
        return etherType[index] == EthernetHeader.TYPE_ARP;
    }

    /** Returns whether an accepted packet's EtherType was IPv6. */
    public boolean isIpv6(int index) {
        return etherType[index] == EthernetHeader.TYPE_IPV6;
    }

    /** Returns the source MAC address of an accepted packet's inner frame, in the low 48 bits. */
    public long sourceMac(int index) {
        return sourceMac[index];
    }

    /** Returns the destination MAC address of an accepted packet's inner frame, in the low 48 bits. */
    public long destinationMac(int index) {
        return destinationMac[index];
    }
}
