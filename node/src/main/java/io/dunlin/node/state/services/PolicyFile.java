package io.dunlin.node.state.services;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.PolicyRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.zip.CRC32C;

/**
 * The format of the file in which a node stores its gossiped policies. Numbers are big-endian, and a text is a length
 * (2) followed by modified UTF-8.
 * <pre>
 * "DNLP" │ version (1) │ networks (4) │ network... │ CRC-32C of all preceding bytes (4)
 * network: cluster (text) │ name (text) │ policies (4) │ policy...
 * policy:  service (text) │ parts (1) │ each: length (2), {@link PolicyRecord}
 * </pre>
 */
final class PolicyFile {
    private static final int MAGIC = 0x444e4c50;
    private static final int VERSION = 1;

    /**
     * Identifies a network across restarts. Its VNI and creation time cannot do that, because a node that restarts
     * without its peers may choose new ones.
     */
    record Network(String cluster, String name) {}

    private PolicyFile() {}

    static byte[] encode(Map<Network, Map<String, PolicyRevision>> networks) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeInt(MAGIC);
        out.writeByte(VERSION);
        out.writeInt(networks.size());
        for (var network : networks.entrySet()) {
            out.writeUTF(network.getKey().cluster());
            out.writeUTF(network.getKey().name());
            out.writeInt(network.getValue().size());
            for (var policy : network.getValue().entrySet()) {
                out.writeUTF(policy.getKey());
                out.writeByte(policy.getValue().rows().size());
                for (Bytes row : policy.getValue().rows()) {
                    out.writeShort(row.length());
                    out.write(row.array());
                }
            }
        }
        out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        return bytes.toByteArray();
    }

    /**
     * Returns the policies of each network by service, with the networks in the file's order.
     *
     * @throws IOException if the content is damaged, or has a later format
     */
    static SequencedMap<Network, Map<String, PolicyRevision>> decode(byte[] content) throws IOException {
        int length = content.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(content).getInt(length) != checksum(content, length)) {
            throw new IOException("the checksum does not match");
        }
        var in = new DataInputStream(new ByteArrayInputStream(content, 0, length));
        try {
            if (in.readInt() != MAGIC) {
                throw new IOException("not a policy file");
            }
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IOException("format version " + version + ", expected " + VERSION);
            }
            var networks = new LinkedHashMap<Network, Map<String, PolicyRevision>>();
            for (int remaining = in.readInt(); remaining > 0; remaining--) {
                networks.put(new Network(in.readUTF(), in.readUTF()), readPolicies(in));
            }
            if (in.available() > 0) {
                throw new IOException("unexpected data after the last network");
            }
            return networks;
        } catch (EOFException e) {
            throw new IOException("the content is truncated", e);
        }
    }

    private static Map<String, PolicyRevision> readPolicies(DataInputStream in) throws IOException {
        var policies = new HashMap<String, PolicyRevision>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            String service = in.readUTF();
            var rows = new ArrayList<Bytes>();
            for (int parts = in.readUnsignedByte(); parts > 0; parts--) {
                var row = new byte[in.readUnsignedShort()];
                in.readFully(row);
                rows.add(Bytes.wrap(row));
            }
            PolicyRevision policy = rows.stream()
                    .findFirst()
                    .flatMap(PolicyRecord::revisionOf)
                    .flatMap(revision ->
                            PolicyRevision.assemble(revision, part -> part < rows.size() ? rows.get(part) : null))
                    .orElseThrow(() -> new IOException("a policy is malformed"));
            policies.put(service, policy);
        }
        return Map.copyOf(policies);
    }

    private static int checksum(byte[] content, int length) {
        var crc = new CRC32C();
        crc.update(content, 0, length);
        return (int) crc.getValue();
    }
}
