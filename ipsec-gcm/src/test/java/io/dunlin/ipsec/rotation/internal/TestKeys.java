package io.dunlin.ipsec.rotation.internal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.EspOpen;
import io.dunlin.ipsec.EspSeal;
import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Offer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Fixed keys, boot IDs and timeouts for the unit tests of key rotation. */
final class TestKeys {
    static final KeyId K1 = keyId(1);
    static final KeyId K2 = keyId(2);
    static final KeyId K3 = keyId(3);
    static final BootId OWN_BOOT = new BootId(1, 1).withKeyExchange();
    static final BootId PEER_BOOT = new BootId(2, 2).withKeyExchange();
    static final BootId NEW_BOOT = new BootId(3, 3).withKeyExchange();
    static final long GRACE = RotationConfig.DEFAULT.grace().toNanos();
    static final long RETRY = RotationConfig.DEFAULT.retry().toNanos();
    static final AeadEngine ENGINE = AeadEngines.load("jdk");

    private TestKeys() {}

    static KeyId keyId(long epoch) {
        return new KeyId(epoch, 0);
    }

    /** Returns a key whose bytes depend only on its epoch. */
    static RingKey ringKey(KeyId id) {
        return RingKey.random(id, 16, new SplittableRandom(id.epoch()));
    }

    /** Returns a ring whose first key is the current one, and whose rotation is due an hour after the start. */
    static KeyRing ringOf(KeyId... ids) {
        KeyRing ring = KeyRing.EMPTY;
        for (KeyId id : ids) {
            ring = ring.with(ringKey(id), TestCluster.START + TestCluster.HOUR);
        }
        return ring;
    }

    /** Returns pair keys of the first three cluster keys for the peers "b" to "e", before and after a restart. */
    static PairKeys exchangedKeys() {
        var keys = new PairKeys(PeerAuthenticator.NONE);
        for (String peer : List.of("b", "c", "d", "e")) {
            List.of(K1, K2, K3).forEach(key -> completeExchanges(keys, peer, key));
        }
        return keys;
    }

    /** Stands in for the exchanges with a scripted peer. Their pair key is {@link #ringKey}. */
    static void completeExchanges(PairKeys keys, String peer, KeyId key) {
        for (BootId boot : List.of(PEER_BOOT, NEW_BOOT)) {
            var incarnation = new Incarnation(peer, boot);
            if (keys.protection(key, incarnation) == null) {
                byte[] none = {};
                var reply = new ExchangeMessage(true, OWN_BOOT, boot, key, ExchangeMessage.MIXED, none, none);
                keys.add(key, incarnation, Exchange.ofReply(reply, none, none, ringKey(key), PeerIdentity.ANONYMOUS));
            }
        }
    }

    /** Returns the SPI that a scripted peer offers for a key. */
    static Spi spiOf(KeyId id) {
        return new Spi(0x8000_1000 + (int) id.epoch());
    }

    static List<Offer> offersOf(KeyId... ids) {
        return Stream.of(ids).map(id -> new Offer(id, spiOf(id))).toList();
    }

    static boolean isWiped(RingKey key) {
        return isRefused(key::copy);
    }

    static boolean isWiped(InboundSa sa) {
        return isRefused(() -> new EspOpen(sa, ENGINE).close());
    }

    static boolean isWiped(OutboundSa sa) {
        return isRefused(() -> new EspSeal(sa, ENGINE).close());
    }

    private static boolean isRefused(Runnable use) {
        try {
            use.run();
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    /** Lets an inbound association of node "a" accept the first packet that "b" encrypts under a cluster key. */
    static void receivePacket(InboundSa sa, KeyId key) {
        var sender = new Associations(new Incarnation("b", PEER_BOOT), 1, 0);
        OutboundSa outbound = requireNonNull(sender.outbound(ringKey(key), new Incarnation("a", OWN_BOOT), sa.spi()));
        try (var traffic = new Traffic(ENGINE)) {
            traffic.take(new AssociationTable(
                    Map.of("a", outbound), Map.of(sa.spi(), new AssociationTable.Inbound("b", sa))));
            assertThat(traffic.seal("a", 7).flatMap(traffic::open)).contains(7L);
        }
    }
}
