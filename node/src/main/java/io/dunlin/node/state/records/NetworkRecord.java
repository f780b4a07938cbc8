package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The definition of a network: a row of the gossip table {@value #TABLE}, keyed by the network's name. Every attached
 * node announces it, so that it survives its creator.
 * <pre>
 * version (1) │ flags (1): 1 encrypted, 2 internal, 4 multicast, 16 own egress rules, 32 holders │ VNI (3) │ since (6) │ creator: length (1), name │ subnets: count (1), each: 4 or 6 (1), address, prefix (1)
 * version 2, with flag 32: the holders of an {@link EgressNotice}
 * </pre>
 *
 * <p>Later versions only append fields, so an older reader decodes the fields that it knows and skips the rest.
 *
 * @param subnets one or two subnets
 * @param createdAtMillis the creation time by the creator's clock. Of two networks with the same name or VNI, the older one wins
 * @param egress what the node that shows this copy says about egress rules. It is no part of the definition
 */
public record NetworkRecord(
        Vni vni,
        List<Cidr> subnets,
        boolean isEncrypted,
        boolean isInternal,
        boolean hasMulticast,
        String creator,
        long createdAtMillis,
        EgressNotice egress) {
    public static final String TABLE = "network";

    /**
     * Orders network definitions from oldest to newest. The order is the same on every node. Of two copies
     * of one definition, the one that has a flag comes first.
     */
    public static final Comparator<NetworkRecord> OLDEST_FIRST = Comparator.comparingLong(
                    NetworkRecord::createdAtMillis)
            .thenComparing(NetworkRecord::creator)
            .thenComparing(record -> !record.hasMulticast())
            .thenComparing(record -> !record.isEncrypted());

    private static final int VERSION = 1;
    private static final int VERSION_WITH_HOLDERS = 2;
    private static final int ENCRYPTED = 1;
    private static final int INTERNAL = 2;
    private static final int MULTICAST = 4;

    // Nodes of 0.8.0 set the flag 8, which has no meaning.
    private static final int OWN_EGRESS_RULES = 16;
    private static final int EGRESS_HOLDERS = 32;

    private static final int VNI_BYTES = 3;
    private static final int TIME_BYTES = 6;
    private static final int MAX_SUBNETS = 2;

    public NetworkRecord {
        subnets = List.copyOf(subnets);
    }

    /** Creates a definition that says nothing about egress rules. */
    public NetworkRecord(
            Vni vni,
            List<Cidr> subnets,
            boolean isEncrypted,
            boolean isInternal,
            boolean hasMulticast,
            String creator,
            long createdAtMillis) {
        this(vni, subnets, isEncrypted, isInternal, hasMulticast, creator, createdAtMillis, EgressNotice.NONE);
    }

    public NetworkRecord with(EgressNotice notice) {
        return new NetworkRecord(vni, subnets, isEncrypted, isInternal, hasMulticast, creator, createdAtMillis, notice);
    }

    public boolean isOlderThan(NetworkRecord other) {
        return OLDEST_FIRST.compare(this, other) < 0;
    }

    /** Returns a copy that is a millisecond older than another definition. */
    public NetworkRecord datedBefore(NetworkRecord other) {
        return new NetworkRecord(
                vni, subnets, isEncrypted, isInternal, hasMulticast, creator, other.createdAtMillis - 1);
    }

    /** Returns whether the two definitions differ at most in their creator and age. */
    public boolean isEquivalentTo(NetworkRecord other) {
        return isCompatibleWith(other) && isInternal == other.isInternal && hasMulticast == other.hasMulticast;
    }

    /** Returns whether the two definitions are interoperable: they have the same VNI, subnets and encryption. */
    public boolean isCompatibleWith(NetworkRecord other) {
        return hasSameAddresses(other) && isEncrypted == other.isEncrypted;
    }

    /** Returns whether the two definitions have the same VNI and subnets. */
    public boolean hasSameAddresses(NetworkRecord other) {
        return vni.equals(other.vni) && new HashSet<>(subnets).equals(new HashSet<>(other.subnets));
    }

    /** Returns the encrypted form of a plaintext definition. It is older, so that nodes of every version yield to it. */
    public NetworkRecord encrypted() {
        long before = Math.max(0, createdAtMillis - 1);
        return new NetworkRecord(vni, subnets, true, isInternal, hasMulticast, creator, before);
    }

    /** Returns the plaintext form of an encrypted definition, to which no node yields. */
    public NetworkRecord plaintext() {
        return new NetworkRecord(vni, subnets, false, isInternal, hasMulticast, creator, createdAtMillis);
    }

    public boolean overlaps(NetworkRecord other) {
        return subnets.stream().anyMatch(subnet -> other.subnets.stream().anyMatch(subnet::overlaps));
    }

    /**
     * Returns the requested network specification with the VNI, subnets and encryption setting filled in from this
     * record. The resulting network is internal if either the request or this record marks it as internal.
     */
    public NetworkSpec complete(NetworkSpec requested) {
        boolean isInternalNetwork = requested.isInternal() || isInternal;
        return isEncrypted == requested.isEncrypted()
                ? new NetworkSpec(
                        requested.name(), vni, subnets, requested.encryption(), isInternalNetwork, requested.mtu())
                : new NetworkSpec(requested.name(), vni, subnets, isEncrypted, isInternalNetwork, requested.mtu());
    }

    /** Returns the requested options together with those of this record, except those that apply only to the request. */
    public NetworkOptions complete(NetworkOptions requested) {
        return hasMulticast || requested.hasMulticast() ? NetworkOptions.DEFAULT.multicast() : NetworkOptions.DEFAULT;
    }

    /** Returns a human-readable description. */
    public String describe() {
        return "VNI " + vni + ", " + subnets + (isEncrypted ? ", encrypted" : "") + (isInternal ? ", internal" : "")
                + (hasMulticast ? ", multicast" : "") + ", created by " + creator;
    }

    public Bytes encode() {
        boolean hasHolders = !egress.holders().isEmpty();
        RecordWriter out = new RecordWriter()
                .number(hasHolders ? VERSION_WITH_HOLDERS : VERSION, 1)
                .number(
                        (isEncrypted ? ENCRYPTED : 0)
                                | (isInternal ? INTERNAL : 0)
                                | (hasMulticast ? MULTICAST : 0)
                                | (egress.hasOwnRules() ? OWN_EGRESS_RULES : 0)
                                | (hasHolders ? EGRESS_HOLDERS : 0),
                        1)
                .number(vni.value(), VNI_BYTES)
                .number(createdAtMillis, TIME_BYTES)
                .string(creator)
                .subnets(subnets);
        return (hasHolders ? EgressNotice.write(egress.holders(), out) : out).bytes();
    }

    /** Decodes a record, or returns empty if the bytes are malformed. */
    public static Optional<NetworkRecord> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        long version = in.number(1);
        long flags = in.number(1);
        int vni = (int) in.number(VNI_BYTES);
        long since = in.number(TIME_BYTES);
        String creator = in.string();
        List<Cidr> subnets = in.subnets(MAX_SUBNETS);
        boolean hasHolders = version >= VERSION_WITH_HOLDERS && (flags & EGRESS_HOLDERS) != 0;
        var egress = new EgressNotice((flags & OWN_EGRESS_RULES) != 0, hasHolders ? EgressNotice.read(in) : Map.of());
        boolean hasValidLength = version > VERSION || (version == VERSION && in.isAtEnd());
        if (in.isMalformed() || vni == 0 || !hasValidLength || !LegalName.isLegal(creator) || !isValid(vni, subnets)) {
            return Optional.empty();
        }
        return Optional.of(new NetworkRecord(
                new Vni(vni),
                subnets,
                (flags & ENCRYPTED) != 0,
                (flags & INTERNAL) != 0,
                (flags & MULTICAST) != 0,
                creator,
                since,
                egress));
    }

    /** Returns whether an encoded record says that its node has egress rules, without decoding the rest. */
    public static boolean showsEgressRules(Bytes bytes) {
        return (new RecordReader(bytes).number(2) & OWN_EGRESS_RULES) != 0;
    }

    /** Returns whether the VNI and subnets form a valid network specification. */
    private static boolean isValid(int vni, List<Cidr> subnets) {
        try {
            var _ = new NetworkSpec("any", new Vni(vni), subnets, false, false, 0);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
