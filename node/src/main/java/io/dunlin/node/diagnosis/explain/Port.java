package io.dunlin.node.diagnosis.explain;

import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.IpProtocol;

/**
 * A TCP or UDP port.
 *
 * @param protocol {@link IpProtocol#TCP} or {@link IpProtocol#UDP}
 */
public record Port(int protocol, int number) {
    public boolean isTcp() {
        return protocol == IpProtocol.TCP;
    }

    String protocolName() {
        return isTcp() ? "tcp" : "udp";
    }

    Port withNumber(int other) {
        return new Port(protocol, other);
    }

    static Port read(RecordReader in) {
        var port = new Port((int) in.number(1), (int) in.number(Short.BYTES));
        if (port.number == 0 || (!port.isTcp() && port.protocol != IpProtocol.UDP)) {
            in.markMalformed();
        }
        return port;
    }

    RecordWriter writeTo(RecordWriter out) {
        return out.number(protocol, 1).number(number, Short.BYTES);
    }

    @Override
    public String toString() {
        return number + "/" + protocolName();
    }
}
