package io.dunlin.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;

/**
 * Fuzzes the state decoder with each input as is and with a corrected checksum. The input must be rejected, or
 * re-encode to the same bytes.
 */
class StateFormatFuzzTest {
    private static final int MAGIC_VERSION_AND_SUM = 13;

    @FuzzTest
    void readsAnyBytes(byte[] data) {
        read(data);
        if (data.length >= MAGIC_VERSION_AND_SUM) {
            read(StateFormatTest.withSum(data));
        }
    }

    private static void read(byte[] data) {
        try {
            IpamState state = IpamState.read(data, UsageListener.NONE);
            assertThat(state.toBytes()).isEqualTo(data);
            for (Usage usage : state.usage()) {
                assertThat(usage.free()).isNotNegative();
                assertThat(usage.longestFreeRun()).isBetween(0L, usage.free());
            }
            Result<Subnet> next = state.apply(new Command.RequestSubnet(Requester.ANONYMOUS, Family.IPV4, 0));
            assertThat(next).isNotNull();
        } catch (MalformedStateException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }
}
