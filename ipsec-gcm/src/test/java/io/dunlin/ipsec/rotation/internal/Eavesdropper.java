package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.EspOpen;
import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.exchange.Fragments;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Fetch;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Grant;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Status;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A member that reads all key rotation messages, and derives every key that it can from them. */
final class Eavesdropper implements AutoCloseable {
    private static final int UDP = 17;

    private final AeadEngine engine = AeadEngines.find(() -> 0).named("jdk");
    private final Set<Incarnation> incarnations = new HashSet<>();
    private final List<RingKey> keys = new ArrayList<>();
    private final ExchangeInbox inbox = new ExchangeInbox();
    final List<ExchangeMessage> exchanges = new ArrayList<>();

    /** Reads a message, and returns true so that it is delivered. */
    boolean read(TestCluster.Message message) {
        try {
            byte[] content = KeyForger.content(message.bytes());
            if (Fragments.isFragment(content)) {
                ExchangeMessage complete = inbox.add(content) ? inbox.peek() : null;
                if (complete != null) {
                    exchanges.add(complete);
                }
                return true;
            }
            switch (RotationCodec.decode(content)) {
                case Status status -> incarnations.add(new Incarnation(message.from(), status.from()));
                case Grant grant -> keys.add(grant.key());
                case Fetch() -> {}
            }
            return true;
        } catch (MalformedMessageException e) {
            throw new AssertionError(e);
        }
    }

    /** Adds a key that the member has obtained in another way. */
    void steal(RingKey key) {
        keys.add(new RingKey(key.id(), key.copy()));
    }

    /** Returns how many packets any of the keys decrypts, for any pair of incarnations. */
    long readable(List<byte[]> packets) {
        var opened = new HashSet<Integer>();
        for (RingKey each : keys) {
            for (Incarnation from : incarnations) {
                for (Incarnation to : incarnations) {
                    try (SaKey key = each.derive(from, to)) {
                        for (int i = 0; i < packets.size(); i++) {
                            if (opens(packets.get(i), key)) {
                                opened.add(i);
                            }
                        }
                    }
                }
            }
        }
        return opened.size();
    }

    private boolean opens(byte[] packet, SaKey key) {
        try (var arena = Arena.ofConfined()) {
            Memory memory = Memory.copyOf(arena, packet);
            var sa = new InboundSa(new Spi(EspHeader.spi(memory, 0)), key, true, true, 4032);
            try (var open = new EspOpen(sa, engine)) {
                return open.open(memory, 0, packet.length, UDP) >= 0;
            }
        }
    }

    @Override
    public void close() {
        keys.forEach(RingKey::close);
    }
}
