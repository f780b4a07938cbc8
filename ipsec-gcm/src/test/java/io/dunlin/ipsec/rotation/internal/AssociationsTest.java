package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.TestKeys.K1;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K2;
import static io.dunlin.ipsec.rotation.internal.TestKeys.NEW_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.OWN_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.PEER_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.isWiped;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringKey;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringOf;
import static io.dunlin.ipsec.rotation.internal.TestKeys.spiOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Offer;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Status;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AssociationsTest {
    private static final Incarnation PEER = new Incarnation("b", PEER_BOOT);

    private final Associations associations = new Associations(new Incarnation("a", OWN_BOOT), 100, 5);
    private final Peer peer = new Peer("b", 0, TestKeys.exchangedKeys());

    @BeforeEach
    void meetThePeer() {
        peer.apply(new Status(PEER_BOOT, null, 1, 0, false, false, null, null, List.of()), OWN_BOOT);
    }

    @Test
    void aKeyNeverGetsASecondOutboundAssociationEvenIfThePeerOffersAnotherSpi() {
        OutboundSa first = associations.outbound(ringKey(K1), PEER, spiOf(K1));

        assertThat(associations.outbound(ringKey(K1), PEER, spiOf(K2))).isNull();
        assertThat(associations.outbound(ringKey(K1), PEER, spiOf(K1)))
                .isNotNull()
                .isSameAs(first);
    }

    @Test
    void spisAreSequentialAcrossBootIds() {
        assertThat(associations.offers(ringOf(K1, K2), peer, Set.of()))
                .containsExactly(new Offer(K1, new Spi(0x8000_0005)), new Offer(K2, new Spi(0x8000_0006)));
        assertThat(associations.nextIncarnation(NEW_BOOT, 0).offers(ringOf(K1), peer, Set.of()))
                .containsExactly(new Offer(K1, new Spi(0x8000_0007)));
    }

    @Test
    void bothDirectionsOfARetiredKeyAreWipedWhenTheGracePeriodEnds() {
        OutboundSa outbound = requireNonNull(associations.outbound(ringKey(K1), PEER, spiOf(K1)));
        InboundSa inbound = requireNonNull(associations.inbound(ringKey(K1), peer));
        InboundSa other = requireNonNull(associations.inbound(ringKey(K2), peer));
        associations.retire(K1, 100);

        associations.wipe(129, 30);
        assertThat(isWiped(outbound)).isFalse();
        assertThat(isWiped(inbound)).isFalse();

        associations.wipe(130, 30);
        assertThat(isWiped(outbound)).isTrue();
        assertThat(isWiped(inbound)).isTrue();
        assertThat(isWiped(other)).isFalse();
    }

    @Test
    void theNextIncarnationWipesTheKeysOfThePreviousOne() {
        InboundSa inbound = requireNonNull(associations.inbound(ringKey(K1), peer));

        associations.nextIncarnation(NEW_BOOT, 100).wipe(130, 30);

        assertThat(isWiped(inbound)).isTrue();
    }
}
