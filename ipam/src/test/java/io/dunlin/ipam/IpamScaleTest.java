package io.dunlin.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the heap usage of full pools. The benchmarks measure speed. */
class IpamScaleTest {
    /** The subnet to fill: all of 10.0.0.0/8 (16,777,213 addresses) with -Plong, and otherwise one sixteenth of it. */
    private static final Subnet NET = Subnet.parse(Boolean.getBoolean("dunlin.long") ? "10.0.0.0/8" : "10.0.0.0/12");

    private static final int ADDRESSES = (1 << NET.hostBits()) - 3;
    private static final int SUBNETS = 1 << 16;
    /** The tolerance for unrelated changes in heap usage, in bytes. */
    private static final long NOISE = 100_000;

    /**
     * Returns the used heap in bytes, as the minimum over several collections. The serial collector fully compacts only
     * on every fourth one (MarkSweepAlwaysCompactCount), and right after any collection a thread may take a
     * two-megabyte allocation buffer.
     */
    static long used() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 2 * 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return least;
    }

    private static IpamState open() {
        return IpamState.of(IpamConfig.defaults().quarantine(Duration.ZERO), UsageListener.NONE)
                .orElseThrow();
    }

    @Test
    void all65536SubnetsByNameTakeLessThanFourMegabytes() {
        long before = used();
        IpamState state = open();
        for (int i = 0; i < SUBNETS; i++) {
            state.apply(new Command.RequestSubnet(new Requester("network-" + i), Family.IPV4, 0))
                    .orElseThrow();
        }
        long taken = used() - before;
        assertThat(taken).isLessThan(4_000_000);
        assertThat(state.usage().getFirst().free()).isZero();
    }

    @Tag("slow")
    @Test
    void aFullSubnetTakesNextToNothingAndOneWithHolesAFifthOfAByteForEachAddress() {
        assertThat(retained(() -> filled(claimed()))).isLessThan(NOISE);
        assertThat(retained(() -> withHoles(filled(claimed())))).isLessThan(ADDRESSES * 99L / 100 / 5 + NOISE);
        assertThat(retained(() -> filled(withHoles(filled(claimed())))))
                .as("full again")
                .isLessThan(NOISE);
    }

    /** Returns the bytes that dropping a state frees, which excludes what other threads allocate while it is built. */
    private static long retained(Supplier<IpamState> builder) {
        return usedWith(builder) - used();
    }

    private static long usedWith(Supplier<IpamState> builder) {
        IpamState state = builder.get();
        try {
            return used();
        } finally {
            Reference.reachabilityFence(state);
        }
    }

    private static IpamState claimed() {
        IpamState state = open();
        state.apply(new Command.ClaimSubnet(Requester.ANONYMOUS, AddressPlan.of(NET), 0))
                .orElseThrow();
        return state;
    }

    private static IpamState filled(IpamState state) {
        var request = new Command.RequestAddress(Requester.ANONYMOUS, NET, 0);
        for (long i = state.usage(NET).orElseThrow().granted(); i < ADDRESSES; i++) {
            state.apply(request).orElseThrow();
        }
        assertThat(state.apply(request)).isInstanceOf(Result.Refused.class);
        return state;
    }

    private static IpamState withHoles(IpamState state) {
        var random = new SplittableRandom(1);
        int left = ADDRESSES;
        for (int i = 0; i < ADDRESSES; i++) {
            if (random.nextInt(100) == 0) {
                Address address = Address.ofIpv4(0x0a00_0002 + i);
                state.apply(new Command.ReleaseAddress(Requester.ANONYMOUS, NET, address, 0))
                        .orElseThrow();
                left--;
            }
        }
        assertThat(state.usage(NET).orElseThrow().granted()).isEqualTo(left);
        return state;
    }
}
