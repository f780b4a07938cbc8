package io.dunlin.grpc.balancing;

import io.dunlin.node.ServiceMember;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps a connection to each usable member of a service. Confined to the channel's context.
 *
 * <ol>
 *   <li>The {@link MemberResolver} reports all members.
 *   <li>The usable ones get a subchannel, and the others lose theirs, which lets their open calls finish. If none is usable,
 *       those that were until they became unreachable are the last resort, because the failure may affect only gossip.
 *   <li>Each change of a member or a connection publishes a {@link MemberPicker}.
 * </ol>
 */
final class MemberBalancer extends LoadBalancer {
    private final Helper helper;
    private final Turns turns = new Turns();

    private Map<Run, Connection> connections = Map.of();
    private Set<Run> lastUsable = Set.of();

    /** One run of a member. The next run gets a new subchannel, which has no backoff to wait for. */
    private record Run(String name, String node, long id, InetAddress address) {
        static Run of(ServiceMember member) {
            return new Run(member.name(), member.node(), member.runId(), member.address());
        }
    }

    private static final class Connection {
        final Subchannel subchannel;
        ServiceMember member;
        ConnectivityStateInfo state = ConnectivityStateInfo.forNonError(ConnectivityState.CONNECTING);

        Connection(Subchannel subchannel, ServiceMember member) {
            this.subchannel = subchannel;
            this.member = member;
        }
    }

    MemberBalancer(Helper helper) {
        this.helper = helper;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        MemberResolver.View view =
                Objects.requireNonNull(resolved.getAttributes().get(MemberResolver.VIEW));
        var kept = new LinkedHashMap<Run, Connection>();
        for (ServiceMember member : select(view)) {
            Connection connection = connections.get(Run.of(member));
            connection = connection == null ? connect(view.target(), member) : connection;
            connection.member = member;
            kept.put(Run.of(member), connection);
        }
        Map<Run, Connection> before = connections;
        connections = kept;
        publish(view.target());
        before.forEach((run, connection) -> {
            if (!kept.containsKey(run)) {
                connection.subchannel.shutdown();
            }
        });
        return Status.OK;
    }

    private List<ServiceMember> select(MemberResolver.View view) {
        List<ServiceMember> usable =
                view.members().stream().filter(view.target()::isUsable).toList();
        List<ServiceMember> lost = view.members().stream()
                .filter(member ->
                        member.state() == ServiceMember.State.UNREACHABLE && lastUsable.contains(Run.of(member)))
                .toList();
        var remembered = new HashSet<Run>();
        usable.forEach(member -> remembered.add(Run.of(member)));
        lost.forEach(member -> remembered.add(Run.of(member)));
        lastUsable = remembered;
        return usable.isEmpty() ? lost : usable;
    }

    private Connection connect(Target target, ServiceMember member) {
        var address = new EquivalentAddressGroup(new InetSocketAddress(member.address(), target.port()));
        var connection = new Connection(
                helper.createSubchannel(
                        CreateSubchannelArgs.newBuilder().setAddresses(address).build()),
                member);
        connection.subchannel.start(state -> onState(target, connection, state));
        connection.subchannel.requestConnection();
        return connection;
    }

    private void onState(Target target, Connection connection, ConnectivityStateInfo now) {
        if (!connection.equals(connections.get(Run.of(connection.member)))) {
            return;
        }
        if (now.getState() == ConnectivityState.IDLE) {
            connection.subchannel.requestConnection();
        }
        // As in gRPC's own policies, a failure lasts until a connection succeeds, so that calls do not wait for each
        // attempt.
        boolean isRetrying = connection.state.getState() == ConnectivityState.TRANSIENT_FAILURE
                && (now.getState() == ConnectivityState.IDLE || now.getState() == ConnectivityState.CONNECTING);
        if (!isRetrying) {
            connection.state = now;
            publish(target);
        }
    }

    private void publish(Target target) {
        var picker = new MemberPicker(
                target,
                connections.values().stream()
                        .map(each -> new MemberPicker.Choice(each.member, each.subchannel, each.state))
                        .toList(),
                turns);
        helper.updateBalancingState(picker.state(), picker);
    }

    @Override
    public void handleNameResolutionError(Status error) {
        helper.updateBalancingState(
                ConnectivityState.TRANSIENT_FAILURE, new FixedResultPicker(PickResult.withError(error)));
    }

    @Override
    public void shutdown() {
        connections.values().forEach(connection -> connection.subchannel.shutdown());
        connections = Map.of();
    }
}
