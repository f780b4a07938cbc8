package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.EspOpen;
import io.dunlin.ipsec.EspSeal;
import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A node's data path, which encrypts and decrypts numbered packets using the most recently published table, as a worker
 * does.
 */
final class Traffic implements AutoCloseable {
    private static final int UDP = 17;
    private static final int PAYLOAD = Long.BYTES;
    private static final int SEALED = EspSeal.sealedLength(PAYLOAD);

    private final AeadEngine engine;
    private final Arena arena = Arena.ofShared();
    private final Memory memory = Memory.of(arena.allocate(SEALED));
    private final Map<OutboundSa, EspSeal> seals = new HashMap<>();
    private final Map<InboundSa, EspOpen> opens = new HashMap<>();
    private AssociationTable table = AssociationTable.EMPTY;

    Traffic(AeadEngine engine) {
        this.engine = engine;
    }

    void take(AssociationTable next) {
        table = next;
        seals.entrySet().removeIf(each -> {
            boolean isGone = !next.outbound().containsValue(each.getKey());
            if (isGone) {
                each.getValue().close();
            }
            return isGone;
        });
        opens.entrySet().removeIf(each -> {
            boolean isGone = next.inbound().values().stream()
                    .noneMatch(inbound -> inbound.sa().equals(each.getKey()));
            if (isGone) {
                each.getValue().close();
            }
            return isGone;
        });
    }

    boolean canSend(String to) {
        return table.outbound().containsKey(to);
    }

    /** Encrypts a packet, or returns empty if there is no association or it is exhausted. */
    Optional<byte[]> seal(String to, long number) {
        OutboundSa sa = table.outbound().get(to);
        if (sa == null) {
            return Optional.empty();
        }
        EspSeal seal = seals.computeIfAbsent(sa, each -> new EspSeal(each, engine));
        long sequence = seal.take(1);
        if (sequence == 0) {
            return Optional.empty();
        }
        memory.i64(EspHeader.LENGTH, number);
        seal.seal(memory, EspHeader.LENGTH, PAYLOAD, 0, sequence, UDP);
        return Optional.of(memory.toArray());
    }

    /** Decrypts a packet and returns its number, or empty if it has no association or is a replay. */
    Optional<Long> open(byte[] packet) {
        memory.put(0, packet);
        AssociationTable.Inbound inbound = table.inbound().get(new Spi(EspHeader.spi(memory, 0)));
        if (inbound == null) {
            return Optional.empty();
        }
        int length = opens.computeIfAbsent(inbound.sa(), each -> new EspOpen(each, engine))
                .open(memory, 0, packet.length, UDP);
        return length == PAYLOAD ? Optional.of(memory.i64(EspHeader.LENGTH)) : Optional.empty();
    }

    @Override
    public void close() {
        take(AssociationTable.EMPTY);
        arena.close();
    }
}
