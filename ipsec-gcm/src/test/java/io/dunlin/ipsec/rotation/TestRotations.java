package io.dunlin.ipsec.rotation;

import java.security.SecureRandom;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Creates state machines whose key exchanges are reproducible from a seed. */
@SuppressWarnings("deprecation") // KeyRing is deprecated only for applications.
final class TestRotations {
    private TestRotations() {}

    /**
     * Creates a state machine.
     *
     * @param authenticator null for a node of an earlier version, which supports no key exchange
     */
    static Rotation create(
            String name,
            BootId boot,
            KeyRing ring,
            RotationConfig config,
            SplittableRandom random,
            Outlet outlet,
            @Nullable PeerAuthenticator authenticator) {
        LeaderRule rule = LeaderRule.LONGEST_LIVED;
        return authenticator == null
                ? new Rotation(name, boot, ring, config, rule, random, outlet)
                : new Rotation(name, boot, ring, config, rule, seeded(random), outlet, authenticator);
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
