package io.dunlin.node.state.services;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.SavedFlow;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The format of the file in which a node leaves its flows to its next run. Numbers are big-endian.
 * <pre>
 * "DNLF" │ version (1) │ flows (4) │ flow... │ CRC-32C of all preceding bytes (4)
 * flow: VNI (3) │ 3 (1) │ client, virtual IP and backend, each: 4 or 6 (1), address (4 or 16) │ protocol (1)
 *       │ client's port (2) │ virtual IP's port (2) │ backend's port (2) │ state (1) │ to client (4) │ to backend (4)
 * </pre>
 */
public final class FlowsFile {
    public static final int MAX_FLOWS = 100_000;
    public static final int MAX_BYTES = 80 * MAX_FLOWS;

    private static final int MAGIC = 0x444e4c46;
    private static final int VERSION = 1;
    private static final int VNI_BYTES = 3;
    private static final int ADDRESSES = 3;

    private FlowsFile() {}

    public static byte[] encode(List<SavedFlow> flows) {
        var out = new RecordWriter()
                .number(MAGIC, Integer.BYTES)
                .number(VERSION, 1)
                .number(flows.size(), Integer.BYTES);
        for (SavedFlow flow : flows) {
            SavedFlow.Path path = flow.path();
            out.number(path.vni(), VNI_BYTES)
                    .addresses(List.of(path.client(), path.vip(), path.backend()))
                    .number(flow.protocol(), 1)
                    .number(flow.clientPort(), Short.BYTES)
                    .number(flow.vipPort(), Short.BYTES)
                    .number(flow.backendPort(), Short.BYTES)
                    .number(flow.state(), 1)
                    .number(flow.toClient(), Integer.BYTES)
                    .number(flow.toBackend(), Integer.BYTES);
        }
        byte[] body = out.bytes().array();
        return out.number(checksum(body, body.length), Integer.BYTES).bytes().array();
    }

    public static List<SavedFlow> decode(byte[] file) throws IOException {
        var in = new RecordReader(Bytes.wrap(file));
        if (in.number(Integer.BYTES) != MAGIC) {
            throw new IOException("it is not a file of flows");
        }
        long version = in.number(1);
        if (version != VERSION) {
            throw new IOException("it has format version " + version + ": expected " + VERSION);
        }
        long count = in.number(Integer.BYTES);
        var flows = new ArrayList<SavedFlow>();
        while (flows.size() < Math.min(count, MAX_FLOWS) && !in.isMalformed()) {
            int vni = (int) in.number(VNI_BYTES);
            List<IpAddress> addresses = in.addresses(ADDRESSES, ADDRESSES);
            if (!in.isMalformed()) {
                flows.add(readFlow(in, new SavedFlow.Path(vni, addresses.get(0), addresses.get(1), addresses.get(2))));
            }
        }
        long stored = in.number(Integer.BYTES);
        if (in.isMalformed() || !in.isAtEnd() || stored != checksum(file, file.length - Integer.BYTES)) {
            throw new IOException("it is truncated or corrupt");
        }
        return flows;
    }

    private static SavedFlow readFlow(RecordReader in, SavedFlow.Path path) {
        return new SavedFlow(
                path,
                (int) in.number(1),
                (int) in.number(Short.BYTES),
                (int) in.number(Short.BYTES),
                (int) in.number(Short.BYTES),
                (int) in.number(1),
                (int) in.number(Integer.BYTES),
                (int) in.number(Integer.BYTES));
    }

    private static long checksum(byte[] bytes, int length) {
        var checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return checksum.getValue();
    }
}
