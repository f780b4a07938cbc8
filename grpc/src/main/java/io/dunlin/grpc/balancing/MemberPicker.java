package io.dunlin.grpc.balancing;

import io.dunlin.node.ServiceMember;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.Status;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** Picks a connected member for each call, in proportion to the members' weights. Thread-safe. */
final class MemberPicker extends SubchannelPicker {
    private final Target target;
    private final List<Choice> choices;
    private final Turns turns;
    private final String caller;
    private final Rotation all;

    record Choice(ServiceMember member, Subchannel subchannel, ConnectivityStateInfo connection) {
        boolean is(ConnectivityState state) {
            return connection.getState() == state;
        }
    }

    MemberPicker(Target target, List<Choice> choices, Turns turns) {
        this.target = target;
        this.choices = choices;
        this.turns = turns;
        this.caller = target.overlay().node().name();
        this.all = new Rotation(target, choices);
    }

    ConnectivityState state() {
        return all.state();
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs call) {
        Predicate<ServiceMember> only = call.getCallOptions().getOption(Target.ONLY);
        if (choices.isEmpty()) {
            return unavailable(target.describeAbsence());
        }
        if (only == null) {
            return all.pick(turns.next(caller));
        }
        List<Choice> matching =
                choices.stream().filter(each -> only.test(each.member())).toList();
        return matching.isEmpty()
                ? unavailable(target.describeAbsence() + " that matches the call's option ONLY")
                : new Rotation(target, matching).pick(turns.nextScattered(caller));
    }

    private static PickResult unavailable(String reason) {
        return PickResult.withError(Status.UNAVAILABLE.withDescription(reason));
    }

    /** The connected ones among some members, or only the preferred ones if any of those is connected. */
    private static final class Rotation {
        private final List<Choice> candidates;
        private final List<Choice> connected;

        /** For each connected member, the sum of the weights up to and including its own. */
        private final int[] ends;

        Rotation(Target target, List<Choice> candidates) {
            List<Choice> ready = candidates.stream()
                    .filter(each -> each.is(ConnectivityState.READY))
                    .toList();
            List<Choice> preferred = ready.stream()
                    .filter(each -> target.isPreferred().test(each.member()))
                    .toList();
            this.candidates = candidates;
            this.connected = preferred.isEmpty() ? ready : preferred;
            this.ends = new int[connected.size()];
            for (int i = 0; i < ends.length; i++) {
                ends[i] = (i == 0 ? 0 : ends[i - 1]) + connected.get(i).member().weight();
            }
        }

        ConnectivityState state() {
            if (!connected.isEmpty()) {
                return ConnectivityState.READY;
            }
            return candidates.stream().allMatch(each -> each.is(ConnectivityState.TRANSIENT_FAILURE))
                    ? ConnectivityState.TRANSIENT_FAILURE
                    : ConnectivityState.CONNECTING;
        }

        PickResult pick(int ticket) {
            if (connected.isEmpty()) {
                return state() == ConnectivityState.CONNECTING
                        ? PickResult.withNoResult()
                        : PickResult.withError(
                                candidates.getFirst().connection().getStatus());
            }
            int found = Arrays.binarySearch(ends, Math.floorMod(ticket, ends[ends.length - 1]));
            return PickResult.withSubchannel(
                    connected.get(found < 0 ? -found - 1 : found + 1).subchannel());
        }
    }
}
