package io.dunlin.cluster.state;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Command.ClaimAddress;
import io.dunlin.ipam.Command.ClaimNumber;
import io.dunlin.ipam.Command.ClaimSubnet;
import io.dunlin.ipam.Command.ReleaseAddress;
import io.dunlin.ipam.Command.ReleaseNumber;
import io.dunlin.ipam.Command.ReleaseSubnet;
import io.dunlin.ipam.Command.RequestAddress;
import io.dunlin.ipam.Command.RequestNumber;
import io.dunlin.ipam.Command.RequestSubnet;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.NumberSpace;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Requester;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import io.dunlin.ipam.Subnet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes several IPAM allocations atomically. After one allocation fails, no further allocations are made, and
 * {@link #rollBack} releases the earlier ones.
 */
final class PoolTransaction {
    private final IpamState pools;
    private final long nowMillis;
    private final Deque<io.dunlin.ipam.Command<?>> undoLog = new ArrayDeque<>();
    private @Nullable Refusal refusal;

    PoolTransaction(IpamState pools, long nowMillis) {
        this.pools = pools;
        this.nowMillis = nowMillis;
    }

    /** Returns why an allocation failed, or empty if all succeeded. */
    Optional<Refusal> refusal() {
        return Optional.ofNullable(refusal);
    }

    void rollBack() {
        undoLog.forEach(pools::apply);
        undoLog.clear();
    }

    private <T> Optional<T> allocate(io.dunlin.ipam.Command<T> command) {
        if (refusal != null) {
            return Optional.empty();
        }
        return switch (pools.apply(command)) {
            case Granted<T>(T value) -> Optional.of(value);
            case Refused<T>(Refusal why) -> {
                refusal = why;
                yield Optional.empty();
            }
        };
    }

    /**
     * Allocates a number, such as a VNI.
     *
     * @param requested the requested number; 0 for any free one
     */
    int number(Requester requester, NumberSpace space, int requested) {
        Optional<Integer> number = allocate(
                requested == 0
                        ? new RequestNumber(requester, space, nowMillis)
                        : new ClaimNumber(requester, space, requested, nowMillis));
        number.ifPresent(each -> undoLog.push(new ReleaseNumber(requester, space, each, nowMillis)));
        return number.orElse(requested);
    }

    Optional<AddressPlan> subnet(Requester requester, Family family) {
        return remember(requester, allocate(new RequestSubnet(requester, family, nowMillis)))
                .map(AddressPlan::of);
    }

    void subnet(Requester requester, AddressPlan plan) {
        var _ = remember(requester, allocate(new ClaimSubnet(requester, plan, nowMillis)));
    }

    private Optional<Subnet> remember(Requester requester, Optional<Subnet> subnet) {
        subnet.ifPresent(each -> undoLog.push(new ReleaseSubnet(requester, each, nowMillis)));
        return subnet;
    }

    Optional<Address> address(Requester requester, Subnet subnet) {
        return remember(requester, subnet, allocate(new RequestAddress(requester, subnet, nowMillis)));
    }

    Optional<Address> address(Requester requester, Subnet subnet, Address requested) {
        return remember(requester, subnet, allocate(new ClaimAddress(requester, subnet, requested, nowMillis)));
    }

    private Optional<Address> remember(Requester requester, Subnet subnet, Optional<Address> address) {
        address.ifPresent(each -> undoLog.push(new ReleaseAddress(requester, subnet, each, nowMillis)));
        return address;
    }
}
