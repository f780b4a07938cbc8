package io.dunlin.compatibility.fleet;

import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.packet.workers.RouteReaders;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.AddressConflicts;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A JVM that chooses addresses and resolves conflicts with the current code. */
final class CurrentJvm extends SimulatedJvm implements RouteReaders {
    private final NodeRoutes routes = new NodeRoutes(table, peers, identities, services, new StandIns(), this);
    private final AddressConflicts conflicts =
            new AddressConflicts(services.holders(), services.definitions(), VNI, List.of(subnet), this);
    private final Consumer<String> onMove;

    CurrentJvm(Settings settings, Consumer<String> onMove) {
        super(settings);
        this.onMove = onMove;
        services.onHandover(routes::suspend);
    }

    @Override
    Optional<List<IpAddress>> choose(String holder) {
        return conflicts.choose(name, holder, Set.of());
    }

    @Override
    EndpointRecord record(long mac, List<IpAddress> addresses, ServiceRole role) {
        return new EndpointRecord(VNI, mac, addresses, role, List.of(), "", Map.of(), true, true);
    }

    @Override
    void resolveConflicts() {
        ServiceRecord own = definition;
        if (own != null) {
            conflicts
                    .lossOf(own)
                    .flatMap(_ -> choose(HolderNames.ofVips(service)))
                    .ifPresent(vips -> {
                        define(own.replacedBy(spec(vips), name));
                        onMove.accept("virtual IPs");
                    });
        }
        if (endpoint != null) {
            var claim = new Claim(false, gossip.tables().generation(), name, RowKey.of(VNI, name), endpoint);
            conflicts.lossOf(claim).flatMap(_ -> choose(name)).ifPresent(addresses -> {
                setAddresses(addresses);
                onMove.accept("endpoints");
            });
        }
    }

    @Override
    void publishRoutes() {
        routes.publish();
    }

    @Override
    boolean mayDial(String target, IpAddress address) {
        return !services.holders().hasLost(NameInNetwork.of(VNI, target), address);
    }

    @Override
    public void onRoutesChanged() {}

    @Override
    public void awaitBatches() {}
}
