package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.rotation.RotationConfig;
import java.util.Map;

/**
 * An immutable snapshot of the security associations in use. Only the set of associations is immutable; their sequence
 * numbers keep advancing.
 *
 * <p>A worker thread must switch to a newly published table within {@link RotationConfig#grace()}. After that, the keys
 * of removed associations are wiped, and creating a cipher for one of them throws an exception.
 *
 * @param outbound the outbound association for each peer name; nothing may be sent to a peer without one
 * @param inbound the inbound associations by SPI
 */
public record AssociationTable(Map<String, OutboundSa> outbound, Map<Spi, Inbound> inbound) {
    /** An inbound security association and the name of the only peer that is allowed to send on it. */
    public record Inbound(String peer, InboundSa sa) {}

    public static final AssociationTable EMPTY = new AssociationTable(Map.of(), Map.of());

    public AssociationTable {
        outbound = Map.copyOf(outbound);
        inbound = Map.copyOf(inbound);
    }
}
