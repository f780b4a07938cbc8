package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.internal.Ecn;

/**
 * The pipeline stage that propagates ECN marks between the outer and inner IP headers (RFC 6040). Encapsulation copies
 * the inner field (section 4.1, normal mode). Decapsulation combines the two fields (section 4.2):
 * <pre>
 *   inner    │ outer Not-ECT   ECT(0)    ECT(1)    CE
 *   ─────────┼───────────────────────────────────────────
 *   Not-ECT  │       Not-ECT   Not-ECT   Not-ECT   dropped
 *   ECT(0)   │       ECT(0)    ECT(0)    ECT(1)    CE
 *   ECT(1)   │       ECT(1)    ECT(1)    ECT(1)    CE
 *   CE       │       CE        CE        CE        CE
 * </pre>
 */
public final class TunnelEcn {
    private TunnelEcn() {}

    /**
     * Records the inner packet's ECN field for use in the outer IP header. The packet must start with its IP header.
     */
    public static void encapsulate(PacketBatch batch, int index) {
        batch.setEcn(index, Ecn.of(batch.memory(), batch.start(index)));
    }

    /**
     * Merges the outer ECN field into the inner IP header. Drops the packet if the outer field is CE and the inner
     * field is Not-ECT. The packet must start with its IP header.
     */
    public static void decapsulate(PacketBatch batch, int index) {
        int outer = batch.ecn(index);
        if (outer != Ecn.CE && outer != Ecn.ECT_1) {
            return;
        }
        int inner = Ecn.of(batch.memory(), batch.start(index));
        if (inner == Ecn.NOT_ECT) {
            if (outer == Ecn.CE) {
                batch.drop(index, DropReason.CONGESTED);
            }
        } else if (inner != Ecn.CE && inner != outer) {
            Ecn.set(batch.memory(), batch.start(index), outer);
        }
    }
}
