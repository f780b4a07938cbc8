package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.rotation.RotationConfig;
import java.security.SecureRandom;
import java.util.SplittableRandom;

/** Creates state machines whose key exchanges are reproducible from a seed. */
final class TestRotations {
    private TestRotations() {}

    static Rotation create(
            String name,
            BootId boot,
            KeyRing ring,
            RotationConfig config,
            SplittableRandom random,
            Outlet outlet,
            PeerAuthenticator authenticator) {
        return new Rotation(name, boot, ring, config, LeaderRule.LONGEST_LIVED, seeded(random), outlet, authenticator);
    }

    @SuppressWarnings("serial")
    static SecureRandom seeded(SplittableRandom random) {
        return new SecureRandom() {
            @Override
            public void nextBytes(byte[] bytes) {
                random.nextBytes(bytes);
            }
        };
    }
}
