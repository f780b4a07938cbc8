package io.dunlin.node.state.addresses;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.addresses.AddressLedger.Allocation;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * The file format of an {@link AddressLedger}. Numbers are big-endian. A string is a one-byte length followed by UTF-8.
 * Field sizes are in bytes.
 * <pre>
 * "DUNLINAL" │ version (1): 1 or 2
 * networks: count (4), each: name, length (2), {@link NetworkRecord}
 * networks with allocations: count (4), each:
 *     name, count (4), each: node, endpoint, attempt (8), addresses: count (1), each 16
 * pools: length (4), {@link io.dunlin.ipam.IpamState#toBytes}
 * since version 2, the {@link LocalRecords}:
 *     networks with claims: count (4), each: name, count (4), each: endpoint, addresses: count (1), each 16
 *     networks with hosts: count (4), each: name, count (4), each: node
 * CRC-32C of all preceding bytes (4)
 * </pre>
 *
 * <p>A file without local records is written in version 1. The checksum detects torn writes, not tampering.
 */
final class LedgerFormat {
    private static final byte[] MAGIC = "DUNLINAL".getBytes(US_ASCII);
    private static final int FIRST_VERSION = 1;
    private static final int WITH_LOCAL_RECORDS = 2;
    private static final int CHECKSUM_BYTES = Integer.BYTES;
    private static final int ADDRESS = 2 * Long.BYTES;
    private static final int MIN_NAME_BYTES = 2;
    private static final int MIN_NETWORK_BYTES = 2 + 2;
    private static final int MIN_ALLOCATION_BYTES = 2 + 2 + Long.BYTES + 1;

    private LedgerFormat() {}

    /**
     * The decoded contents of a file.
     *
     * @param allocations the allocations of each network that has any; the caller owns the maps
     * @param pools the state of the pools, still encoded
     */
    record Content(
            Map<String, NetworkRecord> networks,
            Map<String, Map<Holder, Allocation>> allocations,
            Bytes pools,
            LocalRecords local) {}

    static byte[] encode(
            Map<String, NetworkRecord> networks, Map<String, Map<Holder, Allocation>> allocations, byte[] pools) {
        return encode(networks, allocations, pools, new LocalRecords());
    }

    static byte[] encode(
            Map<String, NetworkRecord> networks,
            Map<String, Map<Holder, Allocation>> allocations,
            byte[] pools,
            LocalRecords local) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.write(MAGIC);
            out.writeByte(local.isEmpty() ? FIRST_VERSION : WITH_LOCAL_RECORDS);
            out.writeInt(networks.size());
            for (var network : networks.entrySet()) {
                text(network.getKey(), out);
                byte[] record = network.getValue().encode().array();
                out.writeShort(record.length);
                out.write(record);
            }
            out.writeInt(allocations.size());
            for (var network : allocations.entrySet()) {
                text(network.getKey(), out);
                out.writeInt(network.getValue().size());
                for (var each : network.getValue().entrySet()) {
                    write(each.getKey(), each.getValue(), out);
                }
            }
            out.writeInt(pools.length);
            out.write(pools);
            if (!local.isEmpty()) {
                write(local, out);
            }
            out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        } catch (IOException e) {
            throw new UncheckedIOException("writing to a byte array cannot fail", e);
        }
        return bytes.toByteArray();
    }

    private static void write(LocalRecords local, DataOutputStream out) throws IOException {
        out.writeInt(local.claims().size());
        for (var network : local.claims().entrySet()) {
            text(network.getKey(), out);
            out.writeInt(network.getValue().size());
            for (var claim : network.getValue().entrySet()) {
                text(claim.getKey(), out);
                write(claim.getValue(), out);
            }
        }
        out.writeInt(local.hosts().size());
        for (var network : local.hosts().entrySet()) {
            text(network.getKey(), out);
            out.writeInt(network.getValue().size());
            for (String host : network.getValue()) {
                text(host, out);
            }
        }
    }

    private static void write(Holder holder, Allocation allocation, DataOutputStream out) throws IOException {
        text(holder.node(), out);
        text(holder.name(), out);
        out.writeLong(allocation.attempt());
        write(allocation.addresses(), out);
    }

    private static void write(List<IpAddress> addresses, DataOutputStream out) throws IOException {
        out.writeByte(addresses.size());
        for (IpAddress address : addresses) {
            out.writeLong(address.high());
            out.writeLong(address.low());
        }
    }

    private static void text(String text, DataOutputStream out) throws IOException {
        byte[] utf8 = text.getBytes(UTF_8);
        out.writeByte(utf8.length);
        out.write(utf8);
    }

    /**
     * Decodes the contents of an address allocation file.
     *
     * @throws IOException if the bytes are not a valid ledger
     */
    static Content decode(byte[] bytes) throws IOException {
        if (bytes.length < MAGIC.length + 1 + CHECKSUM_BYTES
                || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw new IOException("not an address allocation file: wrong magic number");
        }
        int version = bytes[MAGIC.length] & 0xff;
        if (version < FIRST_VERSION || version > WITH_LOCAL_RECORDS) {
            throw new IOException(
                    "unsupported version " + version + ": expected " + FIRST_VERSION + " or " + WITH_LOCAL_RECORDS);
        }
        int end = bytes.length - CHECKSUM_BYTES;
        if (ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
            throw new IOException("truncated or corrupt: checksum mismatch");
        }
        try {
            return read(ByteBuffer.wrap(bytes, MAGIC.length + 1, end - MAGIC.length - 1), version);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new IOException("malformed despite a valid checksum: " + e, e);
        }
    }

    private static Content read(ByteBuffer in, int version) {
        var networks = new TreeMap<String, NetworkRecord>();
        int count = count(in, MIN_NETWORK_BYTES);
        for (int i = 0; i < count; i++) {
            String name = name(in);
            var record = new byte[in.getShort() & 0xffff];
            in.get(record);
            networks.put(
                    name,
                    NetworkRecord.decode(Bytes.wrap(record))
                            .orElseThrow(() -> new IllegalArgumentException("invalid record for network " + name)));
        }
        var allocations = new TreeMap<String, Map<Holder, Allocation>>();
        int networksWithAllocations = count(in, MIN_NETWORK_BYTES);
        for (int i = 0; i < networksWithAllocations; i++) {
            String name = name(in);
            if (!networks.containsKey(name)) {
                throw new IllegalArgumentException("addresses for unknown network " + name);
            }
            var ofNetwork = new TreeMap<Holder, Allocation>();
            int held = count(in, MIN_ALLOCATION_BYTES);
            for (int j = 0; j < held; j++) {
                var holder = new Holder(name(in), name(in, HolderNames::isHolder));
                ofNetwork.put(holder, readAllocation(in));
            }
            if (!ofNetwork.isEmpty()) {
                allocations.put(name, ofNetwork);
            }
        }
        var pools = new byte[count(in, 1)];
        in.get(pools);
        LocalRecords local = version >= WITH_LOCAL_RECORDS ? readLocal(in, networks.keySet()) : new LocalRecords();
        if (in.hasRemaining()) {
            throw new IllegalArgumentException(in.remaining() + " trailing bytes");
        }
        return new Content(networks, allocations, Bytes.wrap(pools), local);
    }

    private static LocalRecords readLocal(ByteBuffer in, Set<String> networks) {
        var local = new LocalRecords();
        for (int i = count(in, MIN_NETWORK_BYTES); i > 0; i--) {
            String network = name(in, networks::contains);
            for (int j = count(in, MIN_NAME_BYTES + 1 + ADDRESS); j > 0; j--) {
                String holder = name(in, HolderNames::isHolder);
                List<IpAddress> addresses = readAddresses(in);
                if (addresses.isEmpty() || addresses.size() > AddressMessage.MAX_ADDRESSES) {
                    throw new IllegalArgumentException("a claim to " + addresses.size() + " addresses");
                }
                local.putClaim(network, holder, addresses);
            }
        }
        for (int i = count(in, MIN_NETWORK_BYTES); i > 0; i--) {
            String network = name(in, networks::contains);
            var hosts = new TreeSet<String>();
            for (int j = count(in, MIN_NAME_BYTES); j > 0; j--) {
                hosts.add(name(in));
            }
            local.setHosts(network, hosts);
        }
        local.markSaved();
        return local;
    }

    private static Allocation readAllocation(ByteBuffer in) {
        long attempt = in.getLong();
        if (attempt < 0) {
            throw new IllegalArgumentException("invalid allocation: attempt number " + attempt);
        }
        return new Allocation(attempt, readAddresses(in));
    }

    private static List<IpAddress> readAddresses(ByteBuffer in) {
        int count = in.get() & 0xff;
        if (count > in.remaining() / ADDRESS) {
            throw new IllegalArgumentException("invalid allocation: address count " + count);
        }
        List<IpAddress> addresses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            addresses.add(new IpAddress(in.getLong(), in.getLong()));
        }
        return List.copyOf(addresses);
    }

    private static String name(ByteBuffer in) {
        return name(in, LegalName::isLegal);
    }

    private static String name(ByteBuffer in, Predicate<String> isName) {
        var utf8 = new byte[in.get() & 0xff];
        in.get(utf8);
        var name = new String(utf8, UTF_8);
        if (!isName.test(name)) {
            throw new IllegalArgumentException("invalid name");
        }
        return name;
    }

    /**
     * Reads an element count, and rejects it if the remaining input is too short for that many elements of at least
     * {@code bytesEach} bytes.
     */
    private static int count(ByteBuffer in, int bytesEach) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / bytesEach) {
            throw new IllegalArgumentException(count + " entries do not fit in " + in.remaining() + " bytes");
        }
        return count;
    }

    private static int checksum(byte[] bytes, int length) {
        var checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }
}
