package io.dunlin.ipam;

import static io.dunlin.ipam.Family.IPV4;
import static io.dunlin.ipam.Family.IPV6;
import static io.dunlin.ipam.NumberSpace.VNI;
import static io.dunlin.ipam.Requester.ANONYMOUS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipam.Result.Granted;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Makes a caller's mistakes. Each must work, or fail at once without changing the state. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class IpamMisuseTest {
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);

    /** Each pool has one subnet, so the first request raises a warning. */
    private static final IpamConfig CONFIG =
            IpamConfig.of().pool("10.0.0.0/24", 24).pool("fd00::/64", 64);

    private static final Subnet SUBNET = Subnet.parse("10.0.0.0/24");
    private static final SubnetPair PAIR = new SubnetPair(SUBNET, Subnet.parse("fd00::/64"));

    @Test
    @SuppressWarnings("NullAway")
    void nullIsRejectedByName() {
        Ipam ipam = open(UsageListener.NONE);
        ipam.requestSubnet(ANONYMOUS, IPV4).orElseThrow();
        byte[] before = ipam.toBytes();

        rejects("listener", () -> open(null));
        rejects("listener", () -> Ipam.read(before, CLOCK, null));
        rejects("listener", () -> IpamState.of(CONFIG, null));
        rejects("listener", () -> IpamState.read(before, null));
        rejects("clock", () -> Ipam.open(CONFIG, null, UsageListener.NONE));
        rejects("policy", () -> CONFIG.policy(null));
        rejects("quarantine", () -> CONFIG.quarantine(null));
        rejects("range", () -> new AddressPool(null, 24));
        rejects("subnet", () -> AddressPlan.of(null));
        rejects("family", () -> ipam.requestSubnet(ANONYMOUS, null));
        rejects("plan", () -> ipam.claimSubnet(ANONYMOUS, null));
        rejects("requester", () -> ipam.requestAddress(null, SUBNET));
        rejects("requester", () -> ipam.releaseNumber(null, VNI, 0));
        rejects("address", () -> ipam.claimAddress(ANONYMOUS, SUBNET, null));
        rejects("subnet", () -> ipam.addresses(null));
        rejects("space", () -> ipam.numbers(null));

        assertThat(ipam.toBytes()).isEqualTo(before);
    }

    @Test
    void aListenerThatThrowsLosesNoGrantAndNoLaterWarning() {
        var heard = new ArrayList<Usage>();
        var failure = new ListenerFailure();
        UsageListener failing = (_, usage) -> {
            heard.add(usage);
            throw failure;
        };
        IpamState state = IpamState.of(CONFIG, failing).orElseThrow();

        assertThat(open(failing).requestSubnetPair(ANONYMOUS).orElseThrow()).isEqualTo(PAIR);
        assertThat(state.apply(new Command.RequestSubnetPair(ANONYMOUS, 0)).orElseThrow())
                .isEqualTo(PAIR);
        assertThat(heard).hasSize(4);
        assertThat(failure.isLogged).isTrue();
    }

    @Test
    void aListenerThatBlocksDelaysOnlyItsOwnRequest() throws Exception {
        var entered = new Semaphore(0);
        var proceed = new Semaphore(0);
        Ipam ipam = open((_, _) -> {
            entered.release();
            proceed.acquireUninterruptibly();
        });
        var request = new FutureTask<>(() -> ipam.requestSubnet(ANONYMOUS, IPV4));
        Thread.ofPlatform().daemon().start(request);
        entered.acquire();

        assertThat(ipam.subnets()).containsOnlyKeys(SUBNET);
        assertThat(ipam.requestAddress(ANONYMOUS, SUBNET)).isInstanceOf(Granted.class);
        proceed.release();
        assertThat(request.get().orElseThrow()).isEqualTo(SUBNET);
    }

    @Test
    void aListenerThatAllocatesCannotTakeHalfOfAPair() {
        var states = new ArrayList<IpamState>();
        UsageListener greedy = (_, _) -> states.getFirst().apply(new Command.RequestSubnet(ANONYMOUS, IPV6, 0));
        states.add(IpamState.of(CONFIG, greedy).orElseThrow());

        assertThat(states.getFirst()
                        .apply(new Command.RequestSubnetPair(ANONYMOUS, 0))
                        .orElseThrow())
                .isEqualTo(PAIR);
    }

    @Test
    void aSavedStateMayBeWipedAfterItIsRead() throws MalformedStateException {
        byte[] saved = SampleLog.applied().toBytes();
        IpamState state = IpamState.read(saved, UsageListener.NONE);
        Arrays.fill(saved, (byte) 0);

        assertThat(state.toBytes()).isEqualTo(SampleLog.applied().toBytes());
        assertThatThrownBy(() -> IpamState.read(saved, UsageListener.NONE)).isInstanceOf(MalformedStateException.class);
    }

    private static Ipam open(UsageListener listener) {
        return Ipam.open(CONFIG, CLOCK, listener).orElseThrow();
    }

    private static void rejects(String name, ThrowingCallable mistake) {
        assertThatThrownBy(mistake).isInstanceOf(NullPointerException.class).hasMessage(name);
    }

    /** An error without a stack trace, which keeps the build's log short. */
    private static final class ListenerFailure extends Error {
        private static final long serialVersionUID = 1;

        private boolean isLogged;

        ListenerFailure() {
            super(null, null, false, false);
        }

        @Override
        public String getMessage() {
            isLogged = true;
            return "expected by the test";
        }
    }
}
