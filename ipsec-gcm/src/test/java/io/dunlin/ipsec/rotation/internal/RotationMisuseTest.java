package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipsec.rotation.RotationConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RotationMisuseTest {
    private final List<String> calls = new ArrayList<>();
    private Consumer<String> callback = calls::add;
    private final Outlet outlet = new Outlet() {
        @Override
        public void send(String to, byte[] message) {
            callback.accept("send " + to);
        }

        @Override
        public void store(KeyRing ring) {
            callback.accept("store");
        }

        @Override
        public void publish(AssociationTable table) {
            callback.accept("publish");
        }
    };
    private final Rotation rotation = TestRotations.create(
            "a",
            new BootId(1, 1),
            KeyRing.EMPTY,
            RotationConfig.DEFAULT,
            new SplittableRandom(1),
            outlet,
            PeerAuthenticator.NONE);

    @BeforeEach
    void lead() {
        rotation.members(List.of(new Member("a", 1)));
        rotation.knowsAllMembers();
    }

    private void fail(String call) {
        throw new IllegalStateException(call);
    }

    @Test
    void aFailedSendDoesNotStopTheOthers() {
        rotation.members(List.of(new Member("b", 1), new Member("c", 1)));
        callback = this::fail;
        assertThatThrownBy(() -> rotation.tick(0, 0))
                .hasMessage("send b")
                .hasSuppressedException(new IllegalStateException("send c"));
    }

    @Test
    void theNextTickRepeatsAFailedStore() {
        callback = this::fail;
        assertThatThrownBy(() -> rotation.tick(0, 0)).hasMessage("store");
        callback = calls::add;
        rotation.tick(1, 0);
        rotation.tick(2, 0);
        assertThat(calls).containsExactly("store");
    }

    @Test
    void aFailedPublicationIsRepeatedUntilItSucceeds() {
        var guard = new CallGuard(outlet);
        callback = this::fail;
        assertThatThrownBy(() -> guard.run(() -> guard.publish(AssociationTable.EMPTY)))
                .hasMessage("publish");
        callback = calls::add;
        guard.run(guard::retry);
        guard.run(guard::retry);
        assertThat(calls).containsExactly("publish");
    }

    @Test
    void anOverlappingCallIsRefused() {
        callback = _ -> rotation.rotate();
        assertThatThrownBy(() -> rotation.tick(0, 0)).hasMessageContaining("another call");
    }

    @Test
    void closingWipesTheKeysEvenIfTheOutletThrows() {
        rotation.tick(0, 0);
        callback = this::fail;
        assertThatThrownBy(rotation::close).hasMessage("publish");
        rotation.close();
        assertThatThrownBy(() -> rotation.ring().derived("test")).hasMessage("the key has been closed");
        assertThatThrownBy(() -> rotation.tick(1, 0)).hasMessage("this Rotation has been closed");
    }

    @Test
    void aGrantOfZerosIsMalformed() {
        var key = RingKey.random(new KeyId(1, 1), 16, new SplittableRandom(1));
        byte[] grant = RotationCodec.encode(new RotationMessage.Grant(key, 0));
        Arrays.fill(grant, grant.length - 16, grant.length, (byte) 0);
        assertThatThrownBy(() -> RotationCodec.decode(grant)).isInstanceOf(MalformedMessageException.class);
    }
}
